/** The options that say where the modules of a model lie. */
import { Option } from 'commander'
import { repeated } from '../Subcommand.ts'

export const specOption = (): Option => new Option('--spec <file>', 'the root module, if not X.tla beside X.cfg')

export const libraryOption = (): Option =>
  new Option('--library <dir>', 'where else modules lie; may be repeated').argParser(repeated).default([], 'none')
