/**
 * Models the network as a bag (multiset) of messages, independently of the specification, so that
 * this bag can be compared with the specification's `messages`. Bags, messages, and changes to bags
 * are identified by integer IDs.
 */
import { makeValueIds, type ValueIds } from '../tla/Embedding.ts'
import type { Value } from '../tla/Tla.ts'
import type { Message } from '../raft/Message.ts'
import type { InFlightMessages, SpecProjection } from '../mapping/Projection.ts'
import { numberOf, mappingOf } from '../mapping/ReadValue.ts'
import { sameStructure } from './sameStructure.ts'
import { deepFreeze } from './deepFreeze.ts'
import { makeIntPairs } from './IntPairs.ts'

export interface Bags {
  /** Returns the IDs of the distinct messages in a bag. */
  readonly messagesOf: (bag: number) => Int32Array
  /** Returns the message with the given ID, in the core's representation and frozen. */
  readonly message: (number: number) => Message
  readonly messageValue: (number: number) => Value
  /**
   * Returns the ID of a message, assigning a new ID if necessary.
   *
   * @throws Error if the message does not survive a round trip through its TLA+ value
   */
  readonly numberOf: (message: Message) => number
  /**
   * Returns the ID of a change to the network that removes one copy of the message with ID
   * `consumed` (-1 for none) and adds the messages with IDs in `sent`. Equal changes have the same
   * ID.
   */
  readonly change: (consumed: number, sent: readonly number[]) => number
  /**
   * Applies a change to a bag of in-flight messages, both given by ID. Returns the ID of the
   * resulting bag, or -1 if the change removes a message that is not in the bag.
   */
  readonly after: (bag: number, change: number) => number
}

export const NO_CHANGE = 0

interface Change {
  readonly consumed: number
  readonly sent: readonly number[]
}

const makeMessages = (projection: SpecProjection) => {
  const ids = makeValueIds()
  const messages: Message[] = []
  /** The IDs of the objects in `messages`. A step reports the same object that it received. */
  const numbers = new Map<Message, number>()
  const valueNumber = (value: Value): number => {
    const number = ids.idOf(value)
    if (number < messages.length) return number
    const created = deepFreeze(projection.gammaMessage(value))
    messages.push(created)
    numbers.set(created, number)
    return number
  }
  const message = (number: number): Message => {
    const found = messages[number]
    if (found === undefined) throw new Error(`unknown message ID ${String(number)}`)
    return found
  }
  return {
    valueNumber,
    message,
    value: ids.valueOf,
    numberOf: (given: Message): number => {
      const number = numbers.get(given) ?? valueNumber(projection.alphaMessage(given))
      if (!sameStructure(message(number), given)) {
        throw new Error(
          'gamma(alpha(m)) does not match m: a message has a field that the specification does not model',
        )
      }
      return number
    },
  }
}

const makeChanges = () => {
  const numbers = new Map<string, number>([['-1:', NO_CHANGE]])
  const changes: Change[] = [{ consumed: -1, sent: [] }]
  return {
    number: (consumed: number, sent: readonly number[]): number => {
      if (consumed < 0 && sent.length === 0) return NO_CHANGE
      const sorted = sent.toSorted((a, b) => a - b)
      const key = `${String(consumed)}:${sorted.join(',')}`
      const known = numbers.get(key)
      if (known !== undefined) return known
      numbers.set(key, changes.length)
      return changes.push({ consumed, sent: sorted }) - 1
    },
    at: (number: number): Change => changes[number] ?? { consumed: -1, sent: [] },
  }
}

/** Adds `copies`, which may be negative, to a message's count. Deletes the message at count 0. */
const addCopies = (network: Map<number, number>, message: number, copies: number): void => {
  const count = (network.get(message) ?? 0) + copies
  if (count === 0) network.delete(message)
  else network.set(message, count)
}

type Messages = ReturnType<typeof makeMessages>

/**
 * Returns a memoized function that lists a bag's contents as alternating message IDs and counts.
 */
const makeContents = (bagIds: ValueIds, messages: Messages) => {
  const contents: Int32Array[] = []
  return (bag: number): Int32Array => {
    const known = contents[bag]
    if (known !== undefined) return known
    const { domain, images } = mappingOf(bagIds.valueOf(bag))
    const content = Int32Array.from(
      domain.flatMap((message, k) => [messages.valueNumber(message), numberOf(images[k] as Value)]),
    )
    contents[bag] = content
    return content
  }
}

/**
 * Returns the ID of the bag with the given message counts.
 *
 * @throws Error if the network does not survive a round trip through its TLA+ value
 */
const bagOf = (
  network: ReadonlyMap<number, number>,
  bagIds: ValueIds,
  projection: SpecProjection,
  messages: Messages,
  contentOf: (bag: number) => Int32Array,
): number => {
  const asNetwork: InFlightMessages = [...network].map(([number, copies]) => ({
    message: messages.message(number),
    copies,
  }))
  const bag = bagIds.idOf(projection.alphaNetwork(asNetwork))
  const back = contentOf(bag)
  const isSame =
    back.length === 2 * network.size &&
    back.every((cell, k) => k % 2 === 1 || network.get(cell) === back[k + 1])
  if (!isSame) throw new Error('gamma(alpha(network)) does not match the network')
  return bag
}

/**
 * Returns the message counts after a change, or undefined if the message to be removed is absent.
 */
const changed = (content: Int32Array, { consumed, sent }: Change) => {
  const network = new Map<number, number>()
  for (let k = 0; k < content.length; k += 2)
    network.set(content[k] as number, content[k + 1] as number)
  if (consumed >= 0 && !network.has(consumed)) return undefined
  sent.forEach((message) => {
    addCopies(network, message, 1)
  })
  if (consumed >= 0) addCopies(network, consumed, -1)
  return network
}

export const makeBags = (bagIds: ValueIds, projection: SpecProjection): Bags => {
  const messages = makeMessages(projection)
  const changes = makeChanges()
  const contentOf = makeContents(bagIds, messages)
  const distinctMessages: Int32Array[] = []
  const results = makeIntPairs()
  return {
    messagesOf: (bag) => {
      const known = distinctMessages[bag]
      if (known !== undefined) return known
      const numbers = contentOf(bag).filter((_, k) => k % 2 === 0)
      distinctMessages[bag] = numbers
      return numbers
    },
    message: messages.message,
    messageValue: messages.value,
    numberOf: messages.numberOf,
    change: changes.number,
    after: (bag, change) => {
      if (change === NO_CHANGE) return bag
      const known = results.get(bag, change)
      if (known >= 0) return known
      const network = changed(contentOf(bag), changes.at(change))
      if (network === undefined) return -1
      const result = bagOf(network, bagIds, projection, messages, contentOf)
      results.add(bag, change, result)
      return result
    },
  }
}
