/** Joins a room over an open link: says hello, and waits for the welcome and the first snapshot. */

import { type Game, NetError, type Shape } from '@tickmesh/shared'
import {
  checkOptions,
  FULL_TEXTS,
  IN_DEVELOPMENT,
  isMessageOnly,
  type Link,
  PROTOCOL_VERSION,
} from '@tickmesh/shared/internal'
import { joinCancelled } from '../connection/join-cancelled.ts'
import { JoinedRoom, type RoomJoins } from './joined-room.ts'

// These come after the room, so that similar code stays together in a bundle, which then compresses better.

import type { JoinAgainOptions, JoinOptions } from '../api/join-options.ts'
import type { Room } from '../api/room.ts'
import type { importWebRtc } from '../connection/import-webrtc.ts'
import type { TransportAdvisor } from '../connection/transport-advisor.ts'
import { atOrAbort } from '../platform/abortable-timer.ts'
import type { ClientHost, GuestSecretStore } from '../platform/client-host.ts'
import type { PlayChoices } from '../play/room-client-options.ts'
import type { ClientSyncTest } from '../prediction/client-sync-test.ts'
import type { RollbackPrediction } from '../prediction/rollback-reconciliation.ts'
import { Handshake, type HandshakeOwner, type Refusal, type Welcome } from '../session/handshake.ts'
import { JOIN_CALL, type JoinCall, newJoinCall, nextHelloOf, type WithJoinCall } from '../session/join-call.ts'
import { type RejoinChanges, retryJoin } from '../session/rejoin.ts'
import type { RoomFailoverAddresses } from '../session/room-failover-addresses.ts'
import { type Asked, followTravel, joinByTicket } from '../session/room-travel.ts'
import type { SavedSession, Taken } from '../session/saved-session.ts'
import type { Resume, SessionOptions } from '../session/session.ts'
import { observePageLifecycle } from './page-lifecycle.ts'

export interface Spectating {
  readonly prediction: typeof RollbackPrediction
  /** Returns what a spectator adds to its hello. `from` is its room, if it comes back. */
  hello(from: JoinedRoom | undefined): object
}

export type WrapJoins = (usual: RoomJoins, room: () => JoinedRoom) => RoomJoins

export interface HandshakeOptions<S extends Shape> extends JoinOptions<S>, WithJoinCall {
  readonly spectate?: Spectating
  /** The check behind `syncTestTicks`. It is passed in, so that clients load its code only if they use it. */
  readonly SyncTest?: typeof ClientSyncTest
  /** For clients in virtual time, which cannot wait for an import. Others load it on demand. */
  readonly Advisor?: typeof TransportAdvisor
  readonly loadAdvisor?: typeof importWebRtc
  /** In development, a prediction that reports what stays wrong. */
  readonly prediction?: PlayChoices['prediction']
  readonly strictInputs?: boolean
  readonly keeper?: GuestSecretStore
  /** Becomes `room.region`. */
  readonly inRegion?: string | undefined
  /** With regions: if `joining` is refused because the room has another home region, joins there with `options`. */
  orAtHome?(joining: Promise<Room<S>>, game: Game<S>, options: HandshakeOptions<S>): Promise<Room<S>>
  /** The `options` of the travel that has led here. */
  readonly carried?: object | undefined
  /** The file name of the client's script, by which the server recognizes clients of an earlier version. */
  readonly script?: string | undefined
  /** The attributes with which the lobby made the room. A server that was started again makes it anew with them. */
  readonly created?: Welcome['created']
  /** What the client has of the room's level, from an earlier connection. */
  readonly cachedLevel?: object | undefined
  readonly saved?: SavedSession | undefined
  /** Counts the page's calls of `join`. It stays the same in retries, `joinAgain` and travel. */
  readonly joinOrder?: number
  /** Addresses at which to look for the room, besides the URL. */
  readonly urls?: readonly string[]
  /** How many rooms in a row have ended soon after they were joined. The more, the longer `joinAgain` waits. */
  readonly shortRooms?: number
  /** Lets `playLocally` decide where `joinAgain` and `joinDestination` lead. */
  readonly wrapJoins?: WrapJoins
  /** Joins again, for `room.joinAgain` and `room.joinDestination`. */
  again?(game: Game<S>, changes: RejoinChanges): Promise<Room<S>>
}

/** How a client has reached a room's server, and how it can do so again. */
export interface ConnectionRoute<S extends Shape>
  extends HandshakeOptions<S>,
    Pick<SessionOptions, 'redial' | 'isOnlyLink' | 'where' | 'shown'> {
  readonly keeper: GuestSecretStore
  /** The URL that the link was dialled with. Empty for a link of your own. */
  readonly url: string
  readonly timeoutMs: number
  /** The hello message, if it was built before the link was opened. */
  readonly hello?: object
  again(game: Game<S>, changes: RejoinChanges): Promise<Room<S>>
}

export const DEFAULT_TIMEOUT_MS = 15_000
/** A room that ends within this time counts as short. Perhaps this player makes the game's code fail. */
const SHORT_MS = 10_000

/**
 * Builds the hello message: for a new player or, with the resume token in `before`, for a player who returns. Packing leaves
 * out what is undefined.
 */
export function helloOf<S extends Shape>(
  game: Game<S>,
  options: HandshakeOptions<S>,
  before: (Resume & Pick<Taken, 'room'> & { readonly from?: JoinedRoom }) | undefined,
  where: RoomFailoverAddresses,
): object | Promise<object> {
  const data = options.carried ? { ...options.options, ...options.carried } : options.options
  const { ticket, auth, created, script } = options
  // A ticket names its room, so the hello message can leave it out.
  const room = before?.room ?? options.room ?? (ticket === undefined ? 'main' : undefined)
  const { id, schemaHash, build } = game
  const who = {
    t: 'hello',
    protocol: PROTOCOL_VERSION,
    game: id,
    schema: schemaHash >>> 0,
    ...(isMessageOnly(game) && { takesQuiet: true }),
    ...(game.watch && { takesWatch: true }),
    build,
    level: options.cachedLevel,
    script,
    room,
    epoch: where.epoch,
  }
  if (IN_DEVELOPMENT) Object.assign(who, { development: true })
  if (before?.secret) {
    const { secret, heard, prepare, keepsOld, probes, switches } = before
    return {
      ...who,
      create: false,
      resume: secret,
      heard,
      prepare: prepare || undefined,
      keepsOld: keepsOld || undefined,
      probes: probes || undefined,
      switches: switches || undefined,
    }
  }
  const said = {
    ...who,
    create: options.create !== false,
    ...(options.overflow === true && { overflow: true }),
    guest: options.keeper?.secret ?? '',
    options: data,
    created,
    // A spectator who comes back has used its ticket.
    ticket: before?.from ? undefined : ticket,
    ...(options.spectate ? options.spectate.hello(before?.from) : nextHelloOf(options[JOIN_CALL])),
  }
  const given = typeof auth === 'function' ? auth() : auth
  return typeof given === 'object' ? given.then((auth) => ({ ...said, auth })) : { ...said, auth: given }
}

/** Says hello over an open link, and resolves when the first snapshot has arrived. */
export function enterRoom<S extends Shape>(
  game: Game<S>,
  link: Link,
  host: ClientHost,
  way: ConnectionRoute<S>,
): Promise<Room<S>> {
  const { signal, timeoutMs } = way
  return new Promise((resolve, reject) => {
    let room: JoinedRoom | undefined
    let isSettled = false
    /** Set once a hello with its secret is sent. */
    let call: JoinCall | undefined
    const greet = (hello: object): void => {
      if ('joinSecret' in hello) call = way[JOIN_CALL]
      handshake.greet(hello)
    }
    const settle = (): void => {
      isSettled = true
      if (call && !handshake.isTurnedAway) call.repeats++
      stopWaiting()
    }
    const refuse = (error: unknown): void => {
      if (isSettled) return
      settle()
      reject(error)
      const reason = error instanceof NetError ? error.reason : ({ code: 'LEFT', message: '' } as const)
      room?.protocol.end(reason)
      handshake.drop(reason)
    }
    const onEnd = ({ code, message, retryAfterMs, region }: Refusal): void => {
      if (isSettled) return
      settle()
      reject(Object.assign(new NetError(code, message), { retryAfterMs, region }))
    }
    const owner: HandshakeOwner = {
      onEnd,
      onGuest(secret) {
        way.keeper.secret = secret
      },
      onWelcome(welcome) {
        const misfit = misfitOf(welcome, game, way.spectate !== undefined)
        if (misfit) return refuse(misfit)
        if (welcome.guest) way.keeper.secret = welcome.guest
        room = roomOf(game, handshake, host, welcome, way as ConnectionRoute<Shape>)
        room.onClose(onEnd)
        if (host.page && way.saved) observePageLifecycle(host.page, room, way.saved, way.resumeAfterReload)
        void room.protocol.start().then(() => {
          if (!room?.open) return
          settle()
          resolve(room as unknown as Room<S>)
        })
      },
    }
    const handshake = new Handshake(link, host, owner, way, way.url, timeoutMs)
    // A large level or world may take longer than the time limit, as long as it keeps coming.
    const wait = (arrivedBefore: number) =>
      atOrAbort(host, host.now() + timeoutMs, signal, () => {
        const arrived = (room?.protocol.pieces ?? 0) + (room?.protocol.download?.have ?? 0)
        if (signal?.aborted) refuse(joinCancelled())
        else if (arrived > arrivedBefore) stopWaiting = wait(arrived)
        else refuse(noSnapshot(timeoutMs))
      })
    let stopWaiting = wait(0)
    if (signal?.aborted) return refuse(joinCancelled())
    try {
      const hello = way.hello ?? helloOf(game, way, undefined, way.where)
      if (hello instanceof Promise) hello.then(greet).catch(refuse)
      else greet(hello)
    } catch (error) {
      // The player's `options` cannot be encoded, or `auth` failed.
      refuse(error)
    }
  })
}

function noSnapshot(timeoutMs: number): NetError {
  const problem = `the server sent no snapshot within ${Math.round(timeoutMs)} ms.`
  return new NetError('TIMED_OUT', problem, 'Check your network and try again.')
}

/** Returns an error if this client cannot play as the welcome says. */
function misfitOf({ seat, tickRate, maxPlayers }: Welcome, game: Game, isSpectator: boolean): NetError | undefined {
  if ((seat === 0) !== isSpectator)
    return new NetError(
      'MALFORMED',
      `the server gave seat ${seat}, but spectators get 0 and players 1 or more.`,
      'Update the server.',
    )
  if (maxPlayers === game.maxPlayers && tickRate === game.tickRate) return undefined
  return new NetError(
    'SCHEMA_MISMATCH',
    `the server runs ${tickRate} ticks/s for ${maxPlayers} players, this client ${game.tickRate} for ${game.maxPlayers}.`,
    'Reload the page, or deploy both from one build.',
  )
}

/** Makes the room that has welcomed the client, with the functions by which it reconnects, joins again and travels. */
function roomOf(
  game: Game,
  handshake: Handshake,
  host: ClientHost,
  welcome: Welcome,
  way: ConnectionRoute<Shape>,
): JoinedRoom {
  const { where, keeper, saved, spectate, onRetry, shortRooms = 0 } = way
  const { roomId, created } = welcome
  const joinedMs = host.now()
  const join = (next: Game, asked: Asked) => way.again(next, { ...asked, urls: where.known, keeper })
  const joinAgain = ({ signal, ticket }: JoinAgainOptions, shortRooms: number, call: WithJoinCall): Promise<object> => {
    const changes = {
      ...call,
      room: roomId,
      saved,
      shortRooms,
      ...(created && { created }),
      ...(signal && { signal }),
      ...(ticket && { ticket }),
    }
    if (!where.travel) return join(game, changes)
    const back = { ...changes, carried: { ...way.carried, turnedBack: true } }
    return joinByTicket(join, game, back, ticket ?? where.travel.back)
  }
  const reportNextRoom = (next: object): object => {
    if (FULL_TEXTS) for (const observer of room.observers) observer.onNextRoom?.()
    return next
  }
  let rejoining: Promise<object> | undefined
  /** Once the player knows that another client has its seat, joining again is its own choice, and takes the seat. */
  let isReplaced = false
  const noteReplaced = ({ code }: { readonly code?: string }): void => {
    isReplaced ||= code === 'REPLACED'
  }
  const joins: RoomJoins = {
    joinDestination: (next, given) => followTravel(join, game, where.travel, next, given).then(reportNextRoom),
    joinAgain: (options = {}) => {
      checkOptions('room.joinAgain', options)
      rejoining ??= room
        .leave()
        .then(() => {
          const isShort = host.now() - joinedMs < SHORT_MS
          const call = newJoinCall((!isReplaced && room.protocol.session.token) || undefined)
          const attempt = () => joinAgain(options, isShort ? shortRooms + 1 : 0, call)
          return retryJoin(host, attempt, { ...(onRetry && { onRetry }), ...options }, isShort ? shortRooms : 0)
        })
        .then(reportNextRoom, (error: unknown) => {
          noteReplaced(Object(error))
          throw error
        })
        .finally(() => {
          rejoining = undefined
        })
      return rejoining
    },
  }
  const room: JoinedRoom = new JoinedRoom(game, handshake, host, welcome, {
    ...way,
    development: way.development ?? false,
    sample: way.sample as PlayChoices['sample'] | undefined,
    hello: (resume) =>
      helloOf(
        game,
        { ...way, cachedLevel: room.protocol.download?.held },
        { ...resume, room: roomId, from: room },
        where,
      ),
    ...(spectate && { prediction: spectate.prediction, watched: () => spectate.hello(room) }),
    ...(way.wrapJoins?.(joins, () => room) ?? joins),
  })
  room.onClose(noteReplaced)
  return room
}

/** The options of a room, for joining it again. Its ticket is used up, and its signal and `create` were for the first join. */
export function rejoinOptions<S extends Shape>(
  { ticket: _ticket, signal: _signal, create: _create, ...options }: HandshakeOptions<S>,
  changes: RejoinChanges,
): HandshakeOptions<S> {
  return { ...options, ...changes }
}
