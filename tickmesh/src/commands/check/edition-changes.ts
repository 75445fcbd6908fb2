/** Says what another edition would change for one game. It leaves out defaults that the game overrides or does not use. */
import {
  type CompiledEntity,
  EDITIONS,
  type EditionDefaults,
  IMPLIED_EDITION,
  isAsyncFunction,
  lateInputObstacle,
  predictsAll,
  type ServerOnlyDefaults,
  serverDefaults,
} from '@tickmesh/shared/internal'
import type { ProjectGame } from '../../project/game-module.ts'
import { isUndeclaredRider } from '../../testing/check/lint-definition.ts'
import { untyped } from './compare-versions.ts'
import {
  answerFunctions,
  eventNames,
  fieldsThatSlide,
  type GameWithSource,
  mayUse,
  newlyPlacedTypes,
  ridersWithoutRef,
  suspectedCopies,
  undeclaredGlobals,
  undeclaredInputs,
  undeclaredTargets,
} from './edition-subjects.ts'

export interface EditionChange {
  readonly from: number
  readonly to: number
  /** Sentences about how the game behaves in the edition `to`. */
  readonly effects: readonly string[]
}

type Defaults = EditionDefaults & ServerOnlyDefaults

const defaultsOf = (edition: number): Partial<Defaults> => ({
  ...EDITIONS[edition],
  ...serverDefaults({ edition }),
})

interface Column {
  matters(game: GameWithSource): boolean
  /** The behaviour with edition 1's value, to which a later edition may return, and with the other value. */
  readonly before: string
  readonly after: string | ((game: GameWithSource) => string | string[])
}

/** A default that has changed more than once. */
interface ColumnByValue<Value> extends Pick<Column, 'matters'> {
  readonly byValue: Readonly<Record<Value & string, string>>
}

const has = ({ fields }: CompiledEntity, ...names: string[]) =>
  names.every((name) => fields.some((field) => field.name === name))
const canWalk = (type: CompiledEntity) => has(type, 'x', 'y', 'z', 'vx', 'vy', 'vz', 'grounded')

function hasCarried({ game }: ProjectGame): boolean {
  const hasJoints = game.physics?.bodies.some((body) => body !== undefined && body.joints.length > 0) === true
  return (hasJoints && game.predict === 'near') || game.entities.some((type) => canWalk(type) && has(type, 'tick'))
}

function hasHitboxElsewhere(type: CompiledEntity): boolean {
  const { hitbox } = type
  if (hitbox === undefined || !has(type, 'x', 'y')) return false
  return hitbox.x !== 'x' || hitbox.y !== 'y' || (hitbox.dimensions === 3 && hitbox.z !== 'z')
}

/** A function that is not `async` can return a promise, too. */
const mayWaitInJoin = ({ rules: { onJoin } }: ProjectGame) =>
  onJoin !== undefined && (isAsyncFunction(onJoin) || /\breturn\b|=>\s*(?!void\b)[^\s{]/.test(String(onJoin)))

const list = (names: readonly string[]) => names.map((name) => `\`${name}\``).join(', ')

/** A sentence about these names, or none if there is no name. */
const about = (names: readonly string[], sentence: (listed: string) => string) =>
  names.length === 0 ? [] : [sentence(list(names))]

function positionEffects(game: GameWithSource): string[] {
  return [
    ...about(
      fieldsThatSlide('stop', game),
      (names) =>
        `A correction no longer slides ${names}. Give \`{ slide: true }\` to what is drawn as movement, such as a pitch or a size, and \`position\` to a type that is not at \`x\`, \`y\` and \`z\`.`,
    ),
    ...about(
      fieldsThatSlide('start', game),
      (names) => `A correction slides ${names}, unless you set \`{ slide: false }\`.`,
    ),
    ...about(
      newlyPlacedTypes(game),
      (names) =>
        `For \`within\` and \`interest\`, the hitbox or index gives a position to ${names}, unless you set \`position\`.`,
    ),
    ...about(
      undeclaredTargets(game),
      (names) =>
        `\`ctx.seenBy\` lacks the hidden entities of ${names}. To hit them, give the type a hitbox or a \`position\`.`,
    ),
  ]
}

const COLUMNS: { readonly [Name in keyof Defaults]: Column | ColumnByValue<Defaults[Name]> } = {
  jumpsUphill: {
    matters: ({ game }) => game.entities.some(canWalk),
    before: '`walk` does not raise a jump up a slope, unless you pass `jumpsUphill: true`.',
    after: '`walk` raises a jump up a slope, unless you pass `jumpsUphill: false`.',
  },
  drawsLifetimes: {
    matters: ({ game }) => game.predict !== 'all' && game.entities.length > 0,
    before: 'An interpolated entity stands still for its first and its last snapshot interval.',
    after: 'An interpolated entity is drawn and hit from the tick of its spawn to that of its despawn.',
  },
  drawsCarried: {
    matters: hasCarried,
    before: 'Other players on moving platforms, and jointed bodies, are drawn at their own interpolated positions.',
    after: 'Other players are drawn on their moving platform, and joints stay closed. Remove your own correction.',
  },
  raysStartAtHitbox: {
    matters: ({ game }) => game.entities.some(hasHitboxElsewhere),
    before: "A ray starts at the shooter's `x`, `y` and `z`, unless you pass `origin`.",
    after: "A ray starts at the fields that the shooter's hitbox names, unless you pass `origin`.",
  },
  keepsOmittedScores: {
    matters: (game) => untyped(game).rules.character?.definition.boards !== undefined,
    before: 'A leaderboard entry is deleted if `boards` omits its score.',
    after: 'A leaderboard entry stays if `boards` omits its score. Return `null` to delete it.',
  },
  budgetSparesMovement: {
    matters: ({ game, rules: { interest } }) =>
      interest !== undefined && interest.budgetBytesPerSecond === undefined && !predictsAll(game),
    before: 'The default budget of `interest` also delays movement that clients cannot extrapolate.',
    after: 'Movement that clients cannot extrapolate may exceed the budget, unless you set `budgetBytesPerSecond`.',
  },
  interpolatesHiddenMoves: {
    matters: ({ game: { predict, entities } }) =>
      predict !== 'own' &&
      predict !== 'near' &&
      entities.some(({ fields }) => fields.some(({ field }) => ['owner', 'team'].includes(field.visibility))),
    before: 'A predicted rival that its hidden fields steer is drawn as predicted. Leave it out of `predict`.',
    after: 'A predicted rival that its hidden fields steer is interpolated while its predictions fail.',
  },
  steadyRiders: {
    matters: ({ game }) => game.attachments !== undefined,
    before: 'A child drifts on a turning parent, and a player who jumps off a parent is drawn and hit apart from it.',
    after:
      'A child keeps its place on a turning parent. Players slide onto a parent, and their jumps are drawn and hit relative to it.',
  },
  guessesLandings: {
    matters: ({ game }) => game.attachments !== undefined && game.entities.some(({ grounded }) => grounded),
    before: "A jump that heads outwards does not count as leaving its parent. Declare the parent's `platformRadius`.",
    after: 'A jump that heads outwards counts as leaving its parent, unless that has a `platformRadius`.',
  },
  declaresGrounded: {
    matters: ({ game }) => game.entities.some((type) => isUndeclaredRider(type, game)),
    before: 'Any field named `grounded` makes its entity a character on moving platforms.',
    after: 'A field named `grounded` no longer makes its entity a character on moving platforms. Use `groundedFlag()`.',
  },
  declaresRiders: {
    matters: (game) => ridersWithoutRef(game).length > 0,
    before: "Rays find the platform of a mesh that a character rides, by the size of the players' characters.",
    after: (game) =>
      `A character is drawn and hit on a mesh's platform only if it has a \`platformRef()\` field. Add one to ${list(ridersWithoutRef(game))}.`,
  },
  locksClosedRooms: {
    matters: (game) => mayUse(game, /['"`]closed['"`]/),
    before: "After `room.list({ state: 'closed' })`, players can still join by the room's id or code.",
    after:
      "After `room.list({ state: 'closed' })`, newcomers get `ROOM_FULL`. To only hide a room, list the attribute `private: true`.",
  },
  directBots: {
    matters: ({ bots }) => bots !== undefined && bots.direct === undefined,
    before: 'Each bot runs a complete client, which costs more CPU, unless you set `direct: true`.',
    after: 'Bots read the room directly, cost less CPU and keep it from going idle, unless you set `direct: false`.',
  },
  restoresCutValues: {
    matters: ({ rules }) => rules.character !== undefined,
    before:
      'If you copy a field into a character, the save keeps a number, item, string, flag or name that the field could not hold.',
    after:
      'If you copy a field into a character, a clamped number or cut string is saved, and a lost item, flag or name fails the change. Use `savedFields`.',
  },
  refusesSuspectedCopies: {
    matters: ({ rules }) => rules.character !== undefined,
    before:
      'If a deploy makes a character differ from a field with the same name or value, the match ends on the old version.',
    after: (game) =>
      [
        'If a deploy makes a character differ from a field with the same name or value, the match resumes, with a warning. Declare real copies in `savedFields`.',
        ...about(suspectedCopies(game), (names) => `These have the name of a saved property: ${names}.`),
      ].join(' '),
  },
  defersJoinEffects: {
    matters: ({ game, rules }) =>
      isAsyncFunction(rules.onJoin) && game.opaque === undefined && (rules.effects ?? rules.character) !== undefined,
    before:
      'The effects and character changes of an `async` `onJoin` commit at once, and repeat if a throw or a crash interrupts the hook.',
    after:
      'The effects and character changes of an `async` `onJoin` before its first `await` may wait for its end, up to 5 s. Give a `key` to an effect that the hook waits for.',
  },
  endsInterruptedJoins: {
    matters: (game) => mayWaitInJoin(game) && game.rules.onLeave !== undefined && game.rules.character !== undefined,
    before: 'An `async` `onJoin` that a throw, a crash or a deploy interrupts gets no `onLeave`.',
    after:
      'An interrupted `async` `onJoin` that has changed its character gets `onLeave`, which must cope with a half-done join.',
  },
  refusesStakedJoins: {
    matters: (game) => mayWaitInJoin(game) && (game.rules.effects ?? game.rules.character) !== undefined,
    before: 'A client retries an interrupted `async` `onJoin`, so a fee that the hook has taken can count twice.',
    after:
      'The retry of an interrupted `async` `onJoin` that may have paid gets `JOIN_REFUSED`. Make changes after the last `await`.',
  },
  undoesThrowingHooks: {
    matters: ({ rules }) =>
      (rules.effects ?? rules.character) !== undefined && (rules.messages ?? rules.onJoin) !== undefined,
    before: 'A message handler or `onJoin` that throws keeps its effects and character changes.',
    after:
      'A message handler or `onJoin` that throws, also a refusal, loses its effects and character changes, unless it has changed the room. To keep an audit entry, return instead.',
  },
  reservesAnswers: {
    matters: (game) => answerFunctions(game).length > 0,
    before: 'The server calls nothing in `rules.answers`.',
    after: (game) =>
      `A function in \`rules.answers\` gets the result of the effect with its name. One that is \`async\`, or has no such effect, is an error. Yours are ${list(answerFunctions(game))}.`,
  },
  waitsForOutboxKeys: {
    matters: (game) => game.rules.effects !== undefined && mayUse(game, /\bkey\b/),
    before: 'If the database is away when the server starts, effects with a `key` run after 5 s.',
    after:
      'If the database is away when the server starts, effects with a `key` wait for it, so they keep their order.',
  },
  alwaysRecovers: {
    matters: () => true,
    before:
      'Without `keepMatches`, a blocked process stays blocked, and a cluster neither finds a bad room, waits for a rollback, nor survives a restart of all shards.',
    after:
      'The watchdog kills a process that is blocked for 17 s, unless you raise `--hang-ms`. A cluster stops a room that hangs or crashes its shard, and waits for a rollback. A failing release stops its rolling update, so SIGHUP takes about 10 s longer. Shards keep matches in their `--data-dir`, which needs space for that, unless you add `--no-keep-matches`.',
  },
  dropsCulprits: {
    matters: () => true,
    before: 'A tick that throws is retried as it was, so a bug that repeats ends the match.',
    after: 'In production, the retry leaves out the timer, press, step or `onTick` that has thrown, and logs that.',
  },
  convertsTickRate: {
    matters: () => true,
    before: 'A match or a saved world is refused if `tickRate` has changed.',
    after:
      'If `tickRate` changes, matches and saved worlds are converted. Timers keep their seconds, but ticks that you count yourself do not.',
  },
  refusesOldLevels: {
    matters: ({ rules: { upgrade } }) => typeof upgrade === 'object' && upgrade.level !== undefined,
    before: 'If a restart changes the level, a client without a build name gets `RESUME_REFUSED`, and loses its seat.',
    after: 'If a restart changes the level, every client gets `SCHEMA_MISMATCH`, and keeps its seat through a reload.',
  },
  editsKeepMatches: {
    matters: () => true,
    before: 'Under `tickmesh dev`, each edit starts a new match.',
    after: 'Under `tickmesh dev`, matches continue through edits, unless you start with `--no-keep-matches`.',
  },
  measuresContainer: {
    matters: () => true,
    before: 'Admission control counts only the main thread, and ignores memory unless you set `maxMemoryShare`.',
    after: 'Admission control counts all threads, and refuses new rooms above 85 % of the memory (`maxMemoryShare`).',
  },
  waitsForDisk: {
    matters: () => true,
    before: 'On a full or failing disk, a kept match continues without its journal, and a restart ends it.',
    after: 'On a full or failing disk, a kept match keeps its journal. Answers, joins and effects wait for the disk.',
  },
  afterThrow: {
    matters: () => true,
    byValue: {
      close: 'A room whose code throws closes, and may go back to its last save.',
      suspend:
        'A room that throws just after a deploy refuses new players while it waits for a rollback, unless you start with `--no-keep-matches`.',
      resume:
        'A room whose code throws resumes from its last good tick. `onRestore` runs, and the callbacks of `room.after` and `room.every` are lost.',
    },
  },
  watchAfterMove: {
    matters: ({ game }) => game.watch !== undefined,
    byValue: {
      ends: 'A `player.watch` ends when its match migrates or restarts.',
      continues:
        'A `player.watch` survives a migration or restart, but `room.after` does not. End it with `forMs` or `room.schedule`.',
      endsWithCallback:
        'After a migration or restart, a `player.watch` ends when a callback that began with it was due.',
    },
  },
  pressRolls: {
    matters: ({ game }) => game.presses.length > 0,
    byValue: {
      currentTick: 'A late press gets other numbers from `ctx.random()` than its client predicted.',
      pressTick: "A late press keeps its numbers of `ctx.random()`, but makes the player's other rolls repeat.",
      pressTickOnceRead: 'A late press keeps its numbers of `ctx.random()` only if the step reads the press first.',
      own: 'A press has its own numbers of `ctx.random()`, and keeps them if it is late. Seeded matches play differently.',
    },
  },
  strictCheck: {
    matters: () => true,
    before: '`tickmesh check` only warns of a match that breaks when it resumes, and of `const { sin } = Math`.',
    after:
      '`tickmesh check` fails on a match that breaks when it resumes, and on `const { sin } = Math`. `checkGame` resumes a match, too.',
  },
  rewindsPredicted: {
    matters: ({ game }) =>
      game.entities.some(({ hitbox, step }) => hitbox !== undefined || /seenBy/.test(String(step))),
    before: "`ctx.seenBy` has predicted entities, such as the player's own, at another time than the player saw them.",
    after:
      "`ctx.seenBy` has predicted entities, such as the player's own, where the player saw them. Use `skip` to spare them.",
  },
  strictEdits: {
    matters: ({ rules }) => rules.character !== undefined,
    before: "An operator's edit may add an item that is unlike the others in its list, unless it is `strict`.",
    after: "An operator's edit needs `force` to add an item that is unlike the others in its list.",
  },
  link: {
    // A flag or a variable may turn WebRTC on.
    matters: () => true,
    before: "Players stay on a WebSocket, unless you join with `link: 'auto'`.",
    after: "Players switch to WebRTC if the server offers it, unless you join with `link: 'websocket'`.",
  },
  webRtcNeedsLoss: {
    matters: () => true,
    before: "With `link: 'auto'`, all players switch to WebRTC, unless you join with `preferWebRtc: false`.",
    after:
      "With `link: 'auto'`, only players who lose packets use WebRTC, which saves server CPU, unless you join with `preferWebRtc: true`.",
  },
  resumeAfterReload: {
    matters: () => true,
    before: 'A player who reloads the page loses the seat, unless you join with `resumeAfterReload: true`.',
    after: 'A reloaded or closed page keeps its seat for `graceMs`, unless you join with `resumeAfterReload: false`.',
  },
  upgrade: {
    matters: ({ rules }) => rules.upgrade === undefined && !rules.lasting,
    before: 'Running matches end on their version of the game, unless the rules have `upgrade`.',
    after: 'Running matches move to a new version of the game, unless the rules have `upgrade: false`.',
  },
  keepMatches: {
    matters: () => true,
    before: 'A restart of `tickmesh start` ends all matches, unless you start with `--keep-matches`.',
    after:
      '`tickmesh start` does not drain, and resumes matches from `data/journals`, unless you start with `--no-keep-matches`. Add that folder to `.gitignore`.',
  },
  failsOverByDisk: {
    matters: () => true,
    before: 'With `--shards`, each match has a hot standby, unless you start with `--standby 0`.',
    after: 'With `--shards` on one machine, kept matches fail over from disk, unless you start with `--standby 1`.',
  },
  batchesDatagrams: {
    matters: ({ game, rules }) => game.toServer.length + game.toClient.length > 0 && rules?.groupsTicks !== false,
    before: 'A room with a WebRTC player never batches its ticks, which takes more CPU.',
    after: 'A busy room with WebRTC players delays messages by up to 35 ms, unless you set `groupsTicks: false`.',
  },
  coastsFarBodies: {
    matters: ({ game }) => game.physics !== undefined && game.predict === 'near',
    before: 'A client resimulates all moving bodies up to the present, which takes more CPU.',
    after:
      'While many bodies move, a client extrapolates the distant ones after the tick that it draws. Its steps see that.',
  },
  fieldsAreSettings: {
    matters: (game) => undeclaredInputs(game).length > 0,
    before: 'A stall or a hidden tab resets an input of a field type, such as an aim, unless you wrap it in `setting`.',
    after: (game) =>
      `An input of a field type keeps its value in a stall or a hidden tab: ${list(undeclaredInputs(game))}. If it moves or fires, wrap it in \`effort\`.`,
  },
  listsMissedEvents: {
    matters: ({ game }) => game.events.length > 0,
    before: 'After a reconnect, all predicted events count as confirmed, even if their inputs never arrived.',
    after: 'After a reconnect, `onEventWithdrawn` reports the predicted events that did not happen on the server.',
  },
  recordsEmitters: {
    matters: ({ game }) => game.events.length > 0,
    before: 'The player who caused an event decides when it plays, so that of a thrown item can play late.',
    after: (game) =>
      `An event plays when the entity that emitted it is drawn at its tick: ${list(eventNames(game))}. Each takes a few more bytes, and earlier recordings do not replay.`,
  },
  infersGlobalState: {
    matters: (game) => undeclaredGlobals(game).length > 0,
    before: 'An unowned entity with `max: 1` and no position goes to each client that would mispredict without it.',
    after: (game) =>
      `Only its owner receives an entity without a position. Unless it is secret, add '${undeclaredGlobals(game).join("', '")}' to \`interest.always\`.`,
  },
  runsLateInputs: {
    matters: ({ game }) => lateInputObstacle(game) === undefined,
    before: 'The server guesses a late input for good, so buffers cover stalls, and add latency on a bad network.',
    after:
      'A late input runs in its own tick, up to `maxInputWaitMs` later, so buffers cover only jitter. Rivals slide after a stall.',
  },
  skipsLoneBodies: {
    matters: ({ game }) => game.physics !== undefined,
    before: 'Rapier computes every moving body, which takes more CPU.',
    after:
      'A body that can touch nothing skips Rapier. Collisions can round differently, so a pile may fall another way.',
  },
  declaresPositions: {
    matters: (game) => positionEffects(game).length > 0,
    before: 'A correction slides every smooth field but a `float32`, unless you set `slide`.',
    after: positionEffects,
  },
  shedsExtras: {
    matters: () => true,
    before:
      'A WebRTC player who loses packets gets extra snapshots until the room is overloaded, which can double its CPU time.',
    after: 'A WebRTC player who loses packets gets extra snapshots only while the server is less than half busy.',
  },
  parksClients: {
    matters: () => true,
    before: 'A forgotten tab keeps a `--sleep` server awake, unless you start with `--park-after-ms`.',
    after:
      'A `--sleep` server disconnects long-inactive clients until their next input, unless you start with `--park-after-ms 0`.',
  },
  replicatesPhysicsState: {
    matters: ({ game }) => game.physics !== undefined && game.opaque === undefined,
    before: 'Standbys resimulate the physics, unless you start with `--standby-mode states`.',
    after:
      'Standbys get states, which takes less CPU and more bandwidth, unless you start with `--standby-mode inputs`.',
  },
}

export function editionChange(game: GameWithSource, from: number, to: number): EditionChange {
  const effects = (Object.keys(COLUMNS) as (keyof Defaults)[])
    .filter((name) => defaultsOf(from)[name] !== defaultsOf(to)[name] && COLUMNS[name].matters(game))
    .flatMap((name): Column['after'] | [] => {
      const column: Column | ColumnByValue<string> = COLUMNS[name]
      return 'byValue' in column
        ? (column.byValue[String(defaultsOf(to)[name])] ?? [])
        : column[defaultsOf(to)[name] === defaultsOf(1)[name] ? 'before' : 'after']
    })
    .flatMap((effect) => (typeof effect === 'string' ? effect : effect(game)))
  return { from, to, effects }
}

/**
 * The editions that the author may consider: the newest, and the first if it would change a game that has the edition
 * after it. Such a game may name no edition because it was written before there were any.
 */
export function offeredEditions(game: GameWithSource): EditionChange[] {
  const { edition } = game.game
  const newest = Math.max(...Object.keys(EDITIONS).map(Number))
  const back = edition === IMPLIED_EDITION ? [editionChange(game, edition, 1)] : []
  const forth = edition < newest ? [editionChange(game, edition, newest)] : []
  return [...back.filter(({ effects }) => effects.length > 0), ...forth]
}

export function effectLines({ effects }: EditionChange): string[] {
  return effects.length === 0 ? ['  Nothing that this game uses.'] : effects.map((effect) => `  ${effect}`)
}
