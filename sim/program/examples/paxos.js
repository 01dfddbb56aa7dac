// Compare-and-set without a leader or a log (Rystsov's CASPaxos): each request is a round of Paxos.
//
//   node paxos.js ADDRESS,... [breaks_promises]
//
// Clients send SET, GET and CAS in RESP2 to any node. With the mistake `breaks_promises` a node
// accepts a value although it has promised a later ballot, so concurrent requests undo each other.
'use strict';
const dgram = require('node:dgram');
const fs = require('node:fs');
const net = require('node:net');
const readline = require('node:readline');
const {randomUUID} = require('node:crypto');

/** @typedef {{promised: number, accepted: number, value?: string}} Slot */
/** @typedef {{key: string, ballot: number, accept?: {value?: string}}} Request */

const CLIENT_PORT = 6379, PEER_PORT = 7000, TIMEOUT_MS = 150;
const nodes = process.argv[2].split(',');
const breaksPromises = process.argv.includes('breaks_promises');
/** @type {Map<string, Slot>} */
const slots = new Map(fs.existsSync('slots') ? JSON.parse(fs.readFileSync('slots', 'utf8')) : []);
/** @type {Map<string, (node: string, vote: Slot | null) => void>} by the id of the request */
const ballotBoxes = new Map();
const peers = dgram.createSocket('udp4').bind(PEER_PORT);

/** @param {string} path */
function sync(path) {
  const file = fs.openSync(path, 'r');
  fs.fsyncSync(file);
  fs.closeSync(file);
}

/**
 * The acceptor. It promises a ballot only once, so at most one proposer gets a majority for it.
 * An error of the disk is not caught, and ends the process.
 * @param {Request} request
 * @returns {Slot | null} null if it refuses
 */
function vote({key, ballot, accept}) {
  const slot = slots.get(key) ?? {promised: 0, accepted: 0};
  if (accept ? ballot < slot.promised && !breaksPromises : ballot <= slot.promised) return null;
  const next = {...slot, promised: ballot, ...(accept && {accepted: ballot, value: accept.value})};
  fs.writeFileSync('slots.new', JSON.stringify([...slots.set(key, next)]));
  sync('slots.new');
  fs.renameSync('slots.new', 'slots');
  sync('.');
  return next;
}

peers.on('message', (datagram, {address}) => {
  const {id, request, answer} = JSON.parse(datagram.toString());
  if (request) peers.send(JSON.stringify({id, answer: vote(request)}), PEER_PORT, address);
  else ballotBoxes.get(id)?.(address, answer);
});

/**
 * @param {Request} request
 * @returns {Promise<Slot[] | null>} the votes of a majority, or null if there is none in time
 */
function askMajority(request) {
  const id = randomUUID();
  /** @type {Map<string, Slot | null>} by node, since a datagram may come twice */
  const answers = new Map();
  return new Promise((resolve) => {
    ballotBoxes.set(id, (node, answer) => {
      const votes = [...answers.set(node, answer).values()].flatMap((slot) => slot ?? []);
      if (votes.length > nodes.length / 2) resolve(votes);
      if (answers.size - votes.length >= nodes.length / 2) resolve(null);
    });
    setTimeout(() => {
      ballotBoxes.delete(id);
      resolve(null);
    }, TIMEOUT_MS);
    for (const node of nodes) peers.send(JSON.stringify({id, request}), PEER_PORT, node);
  });
}

/**
 * The proposer. A read writes, too, so that no later read finds an older value.
 * @param {string[]} words
 * @returns {Promise<string>}
 */
async function propose([verb, key, ...values]) {
  const ballot = (slots.get(key)?.promised ?? 0) + 1;
  const promises = await askMajority({key, ballot});
  if (!promises) return '-NOTLEADER no majority has promised, so nothing has changed';
  const old = promises.reduce((best, slot) => (slot.accepted > best.accepted ? slot : best)).value;
  const changes = verb === 'SET' || (verb === 'CAS' && old === values[0]);
  const accept = {value: changes ? values.at(-1) : old};
  if (!(await askMajority({key, ballot, accept}))) return '-UNKNOWN no majority has accepted';
  if (verb === 'GET') return old === undefined ? '$-1' : `$${Buffer.byteLength(old)}\r\n${old}`;
  return verb === 'SET' ? '+OK' : `:${Number(changes)}`;
}

net.createServer((socket) => {
  /** @type {string[]} "*3", then a length and a word each */
  const lines = [];
  socket.on('error', () => {});
  const reader = readline.createInterface({input: socket, crlfDelay: Infinity});
  reader.on('error', () => {}).on('line', async (line) => {
    if (lines.push(line) <= 2 * Number(lines[0].slice(1))) return;
    const request = lines.splice(0);
    if (request.at(-2) !== `$${Buffer.byteLength(line)}`) return; // it was cut off
    socket.write(`${await propose(request.filter((_, at) => at > 0 && at % 2 === 0))}\r\n`);
  });
}).listen(CLIENT_PORT, '0.0.0.0');
