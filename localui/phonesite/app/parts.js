// Assembles a book that arrives in parts (appliance/fieldwork/phonemsg/parts.go). The parts stay on the
// device, because the station sends only those that have changed.
import * as store from './store.js';

/** @typedef {{areas: string[][], slips?: string[][], rounds?: string[][]}} Index the sums of each document's parts */
/** @typedef {{number: number, said: any}} Message */
/** @typedef {[string, string, unknown]} Put */
/** @typedef {{db: any, key: CryptoKey, held: string[], index?: Message}} Device held lists its parts; index waits for more */

/** PART starts the key of a part in the store "book". */
export const PART = 'part ';

/** @param {Index} [index] */
const sumsOf = (index) => [...index?.areas || [], ...index?.slips || [], ...index?.rounds || []].flat();

/**
 * dropParts returns the writes that delete the waiting index and the parts that keep does not list.
 * @param {Device} device
 * @param {Index} [keep]
 * @returns {Put[]}
 */
export function dropParts(device, keep) {
  const kept = new Set(sumsOf(keep));
  const keys = device.held.filter((sum) => !kept.has(sum)).map((sum) => PART + sum);
  return ['index', ...keys].map((key) => ['book', key, undefined]);
}

/**
 * collect handles a part or an index that is newer than the device's book.
 * @param {Device} device
 * @param {Message} message
 * @returns {Promise<{puts: Put[], whole?: Message, ask?: boolean}>} whole is the book, if it is complete; ask is set if parts were lost
 */
export async function collect(device, message) {
  const {part} = message.said;
  if (!part && device.index && device.index.number >= message.number) return {puts: []};
  /** @type {Put[]} */
  const puts = [['book', part ? PART + part.sum : 'index', await store.lockUp(device.key, part ? part.text : message)]];
  const waiting = part ? device.index : message;
  if (!waiting) return {puts};

  const sums = sumsOf(waiting.said.index), held = new Set([...device.held, part?.sum]);
  if (!sums.every((sum) => held.has(sum))) return {puts, ask: !part}; // the station sends the index last

  const texts = new Map(part ? [[part.sum, part.text]] : []);
  for (const sum of sums) {
    try {
      if (!texts.has(sum)) texts.set(sum, await store.bring(device.key, await store.read(device.db, 'book', PART + sum)));
    } catch {
      puts.push(['book', PART + sum, undefined]); // so that the request does not list the damaged part as held
    }
  }
  if (!sums.every((sum) => texts.has(sum))) return {puts, ask: true};
  return {puts, whole: {number: waiting.number, said: assemble(waiting.said, texts)}};
}

/**
 * assemble converts an index to a message of kind "book". Each area keeps its own entries, for the rules.
 * @param {{index: Index, slips: unknown[]}} said
 * @param {Map<string, string>} texts by sum
 */
function assemble(said, texts) {
  /** @param {string[]} sums */
  const parse = (sums) => JSON.parse(sums.map((sum) => texts.get(sum)).join(''));
  const areas = said.index.areas.map(parse), visits = areas.flatMap((area) => area.visits || []);
  for (const area of areas) delete area.visits;
  return {...said, kind: 'book', areas, visits, rounds: said.index.rounds?.map(parse), slips: said.index.slips?.flatMap(parse) || said.slips};
}
