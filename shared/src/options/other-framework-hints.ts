/** Names that people bring from Colyseus and from game engines, and our way for each. */

const EACH_TICK = 'Code for each tick is `onTick(room)` in the rules, or the `step` of an entity type.'
const STATE =
  'Declare `entities`, `attributes` or `state` in defineGame. Rules change room.world, room.attributes and room.state. Clients read them in room.onFrame, room.onAttributes and room.onState.'
const MESSAGES = 'Declare the message in `messages.toServer` of defineGame, and handle it in `messages` of the rules.'
const SEAT = 'Use the seat: `player.seat` in the rules, `room.seat` in a client.'
const SNAPSHOTS = 'Set `snapshotRate` in defineGame.'
const LISTING = "Use room.list in the rules. room.list({ state: 'closed' }) keeps new players out."

export const HABITS: Readonly<Record<string, string>> = {
  onUpdate: EACH_TICK,
  update: EACH_TICK,
  tick: EACH_TICK,
  onBeforePatch: EACH_TICK,
  setSimulationInterval: EACH_TICK,
  setTimestep: EACH_TICK,
  setFixedTimestep: EACH_TICK,
  state: STATE,
  setState: STATE,
  onStateChange: STATE,
  onMessage: MESSAGES,
  sessionId: SEAT,
  patchRate: SNAPSHOTS,
  setPatchRate: SNAPSHOTS,
  setMetadata: LISTING,
  setPrivate: LISTING,
  lock: LISTING,
  unlock: LISTING,
  maxClients: 'Set `maxPlayers` in defineGame. For one room, call room.setSeats in the rules.',
  clients: 'Use room.players, a Map by seat.',
  roomId: 'A room has its name in room.id. `join` takes it as the option `room`.',
  clock: 'Time is room.tick. For timers, the rules have room.schedule and room.scheduleEvery.',
  onAuth: 'Give `authenticate` or `logins` to serve.',
  onDrop: 'Use `onDisconnect` in the rules, and room.onConnection in a client.',
  onBeforeShutdown: 'Use `onDrain` in the rules.',
  allowReconnection: 'Players reconnect by themselves. The option `graceMs` of serve says for how long.',
  autoDispose: 'An empty room ends by itself. The option `roomIdleMs` of serve says when.',
  disconnect: 'Use room.close in the rules, and room.leave in a client.',
}

/** For the `room` of a client. */
export const PAGE_HABITS = {
  broadcast: 'Only the rules can broadcast. Send them a message with room.send.',
  onLeave: 'Use room.onClose.',
  onError: 'Use room.onClose.',
  onReconnect: 'Use room.onConnection.',
}

/** For the `player` of the rules. */
export const PLAYER_HABITS = {
  sessionId: SEAT,
  send: 'Use room.send(player, name, values).',
  leave: 'Use room.kick(player, message).',
}
