/** The tests that also run on the code of a production client. Their long tests do not. */

const BY_FOLDER = {
  'test/saves': 'characters copies-by-hand item-transfers persistent-rooms leaderboards saved-fields',
  'test/rooms': 'requests teams',
  'test/world': 'blocks kept-entities',
  'test/netcode': 'late-taps press-values spread',
  'test/attachments': 'platforms',
  'test/connections': 'reconnect',
  'test/interest': 'room-state',
  'test/levels': 'play',
  'test/travel': 'travel',
  'tickmesh/test/local': 'local-server',
  'tickmesh/test/physics': 'teleports',
  'examples/starters/dots/test': 'dots',
  'examples/starters/party/test': 'party',
  'examples/starters/quest/test': 'belongings',
}

export const FILES = Object.entries(BY_FOLDER).flatMap(([folder, names]) =>
  names.split(' ').map((name) => `${folder}/${name}.test.ts`),
)

/** Patterns for the names of tests that cannot pass there. */
export const LEFT_OUT: readonly string[] = [
  // They expect a full text.
  'a press with values says what is wrong with a call',
  'returns (a number|too much) fails without details',
  "a request rejects for the caller's mistakes",
  "in 'development', a kept entity keeps its last values",
  'explains why it cannot be written once it is despawned',
  'gets the warnings of its client in the console',
  // They expect a development check.
  'a platformRef (must look in the mesh|is refused with)',
  'is named in development if a step needs it',
  'is named 1 times if only an unowned entity needs it',
  // They continue a match on another server. A server in a browser has no standby, and keeps its secrets unhashed.
  'shard dies',
  'another shard',
  'survive a kill',
  'a reloaded page does not take the answers',
  'an upgrade keeps answers',
  'is checked for travel into a game that it lacks',
]
