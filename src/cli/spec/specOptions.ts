/** Command-line options that locate the modules of a TLA+ model. */
import { Option } from 'commander'
import { repeated } from '../Subcommand.ts'

export const specOption = (): Option =>
  new Option('--spec <file>', 'root module of the model (default: X.tla for X.cfg)')

export const libraryOption = (): Option =>
  new Option('--library <dir>', 'additional directory to search for modules; can be repeated')
    .argParser(repeated)
    .default([], 'none')
