/**
 * Creates and checks resume tokens, with which a player returns to its seat after its link was lost. Each player has
 * one secret of 128 random bits, and gets a new one with every welcome message. The server keeps only hashes of
 * secrets, and compares them in constant time. A wrong token changes nothing. Until a client has its first
 * welcome, the join secret of its hello serves as its secret.
 */

import { type CloseReason, NetError } from '@tickmesh/shared'
import { assert, type HelloMessage } from '@tickmesh/shared/internal'
import { hashOf, isSameHash } from '#secret-hash'
import type { DisconnectedPlayerIpSlot } from '../connections/per-ip-limits.ts'
import type { ServerRoom } from '../features/server-room.ts'
import type { ServerPlayer } from '../room/players/player.ts'
import type { ResumeToken, SecretHashes } from '../room/players/resume-token.ts'
import { REPLACED } from '../room/seats/seats.ts'
import { randomId } from '../store/random-id.ts'
import { asResumeSecret, keyOf, keyOfHash } from './join-secrets.ts'

export interface Place {
  readonly claim: DisconnectedPlayerIpSlot
  readonly room: ServerRoom
  readonly player: ServerPlayer
  /** The `repeats` of the hello that has last taken the seat with its join secret. */
  repeats?: number
  /** The key of the join secret with which the player's person has last taken the seat back. */
  joinKey?: string | undefined
  /** The guest secret that the client has to keep, until it surely has its welcome. */
  guest?: string | undefined
  /** When the hello arrived with which the player last came back. */
  resumedMs?: number
  /** The hash of the token in that hello, and when the player was let in. */
  lastDial?: { readonly hash: Uint8Array; readonly atMs: number }
}

const SECOND_DIAL_MS = 2_000
/** A waiting client pings every 500 ms, and probes after 1,000 ms of silence. */
const ALIVE_MS = 750
/** Beyond this many barred tokens, the oldest is forgotten. */
const MAX_BARS = 1_000
/** Beyond this many players who have lost their seats, the oldest is forgotten. */
const MAX_UNSEATED = 1_000

/**
 * After a shard has died, a client dials several addresses at once, and two of them may lead here. It keeps the link with
 * the first welcome. So its other hello, which has the same token, must not replace that link.
 */
export function refuseDuplicateReconnect(place: Place, resume: string, nowMs: number): void {
  const { lastDial, player } = place
  const hash = hashOf(resume)
  if (player.connection.isOpen && lastDial && nowMs - lastDial.atMs < SECOND_DIAL_MS && isSameHash(hash, lastDial.hash))
    throw new NetError('NOT_READY', 'this player has just come back over another connection.', 'Use that one.')
  place.lastDial = { hash, atMs: nowMs }
}

/** A hello that was long on its way must not replace the retry that has overtaken it. */
function refuseIfOvertaken(place: Place, repeats: number): void {
  if (place.player.connection.isOpen && repeats <= (place.repeats ?? -1))
    throw new NetError('NOT_READY', 'another connection has this join secret.', 'Draw a new one for each join.')
}

/** A client that joins again by itself must not take the seat from the one on which its player has gone on. */
function refuseIfSucceeded({ id, connection }: ServerPlayer, hashes: SecretHashes, previous: string): void {
  // No client has a seat that has slept with its room.
  if (hashes.known === null && !connection.isOpen) return
  if (!ResumeTokens.fits(previous, id, hashes)) throw NetError.of(REPLACED)
}

const NOBODY = new Uint8Array(32)
const NO_HASHES: SecretHashes = { known: null, newest: null }

class ResumeSecrets {
  place: Place | undefined
  /** Incremented when `known` or `newest` changes. */
  changes = 0
  /** Hash of the newest secret that the client has certainly received. */
  private known: Uint8Array | undefined
  /** Hash of the newest secret that was sent. */
  private newest: Uint8Array | undefined

  constructor({ known, newest }: SecretHashes = NO_HASHES) {
    this.known = known === null ? undefined : new Uint8Array(known)
    this.newest = newest === null ? undefined : new Uint8Array(newest)
  }

  renew(secret: string): void {
    this.newest = hashOf(secret)
    this.changes++
  }

  arrived(): void {
    if (this.place !== undefined) this.place.guest = undefined
    if (this.known === this.newest) return
    this.known = this.newest
    this.changes++
  }

  /** Makes the newest secret invalid, because the client may not have received it. The secret before it stays valid. */
  keep(): void {
    if (this.newest === this.known) return
    this.newest = this.known
    this.changes++
  }

  revoke(): void {
    this.known = undefined
    this.newest = undefined
    this.changes++
  }

  get hashes(): SecretHashes {
    return { known: this.known ?? null, newest: this.newest ?? null }
  }

  /** Accepts the newest secret, and also the one before it, because the client may not have received the newest yet. */
  fits(hash: Uint8Array): boolean {
    const isNewest = isSameHash(hash, this.newest ?? NOBODY)
    const isKnown = isSameHash(hash, this.known ?? NOBODY)
    // Showing the newest secret proves that the client has received it.
    if (isNewest) this.arrived()
    return isNewest || isKnown
  }
}

export class ResumeTokens {
  resumes = 0
  refused = 0
  private readonly players = new Map<string, ResumeSecrets>()
  /** The ids of players, by the key of the secret that they had first. A retry of a join knows no id. */
  private readonly idOfSecret = new Map<string, string>()
  private readonly bars = new Map<string, { hashes: SecretHashes; reason: CloseReason; untilMs: number }>()
  /** Players whose match has continued without them. */
  private readonly unseated = new Set<string>()
  /** Players who were removed in a tick that is not final yet. An entry ends when that tick is final, or the room ends. */
  private readonly suspended = new Set<string>()
  private readonly entropy: () => number

  /** `entropy` returns 32 unpredictable random bits. */
  constructor(entropy: () => number) {
    this.entropy = entropy
  }

  get isEmpty(): boolean {
    return this.players.size === 0
  }

  has(id: string): boolean {
    return this.players.has(id)
  }

  /** Whether the player that a resume token names has a seat here. The token's secret is not checked. */
  knowsPlayerOf(resume: string | undefined): boolean {
    return resume !== undefined && this.has(playerOf(resume))
  }

  /** The id of the room in which a valid resume token has its seat. Changes nothing. */
  roomOf(resume: string): string | undefined {
    const id = playerOf(resume)
    const secrets = this.players.get(id)
    return secrets !== undefined && ResumeTokens.fits(resume, id, secrets.hashes) ? secrets.place?.room.id : undefined
  }

  /**
   * Creates the resume token of a player who is about to get a seat. Call `placed` as soon as the player has the seat.
   * `onGone` is called when the player has left, or did not get a seat. If another shard ran the room before, pass the
   * hashes of the player's old token as `hashes`: that token then stays valid. For a new player, they have its join secret.
   */
  passFor(
    id: string,
    claim: DisconnectedPlayerIpSlot,
    onGone: (hadSat: boolean) => void,
    hashes?: SecretHashes,
  ): ResumeToken {
    const secrets = new ResumeSecrets(hashes)
    const key = hashes?.known ? keyOfHash(hashes.known) : undefined
    this.players.set(id, secrets)
    if (key !== undefined) this.idOfSecret.set(key, id)
    return {
      nextSecret: () => {
        const secret = randomId(this.entropy)
        secrets.renew(secret)
        return `${id}.${secret}`
      },
      secretArrived: () => secrets.arrived(),
      keepSecret: () => secrets.keep(),
      // Each tick reads this. With a getter, V8 would store the whole object as a slow dictionary.
      secretChanges: () => secrets.changes,
      secrets: () => secrets.hashes,
      away: (isAway) => claim.away(isAway),
      bar: (reason, untilMs = Number.POSITIVE_INFINITY) => {
        this.bars.set(id, { hashes: secrets.hashes, reason, untilMs })
        if (this.bars.size > MAX_BARS) this.bars.delete(this.bars.keys().next().value ?? '')
      },
      suspend: (isSuspended) => void (isSuspended ? this.suspended.add(id) : this.suspended.delete(id)),
      gone: (hadSat) => {
        claim.away(false)
        // If the room moved away and came back, the player already has a newer entry. Do not delete the newer entry.
        if (this.players.get(id) === secrets) this.players.delete(id)
        if (key !== undefined && this.idOfSecret.get(key) === id && !this.has(id)) this.idOfSecret.delete(key)
        if (secrets.place?.room.match.isOver === false) this.unseated.add(id)
        if (this.unseated.size > MAX_UNSEATED) this.unseated.delete(this.unseated.values().next().value ?? '')
        onGone(hadSat)
      },
    }
  }

  placed(id: string, place: Place): void {
    const secrets = this.players.get(id)
    if (secrets !== undefined) secrets.place = place
  }

  /** Lets a new join have a player's seat. The tokens of the client before it then only tell that it was replaced. */
  passOn(player: ServerPlayer, { joinSecret, repeats = 0, previous }: HelloMessage): Place {
    const secrets = this.players.get(player.id)
    const place = secrets?.place
    assert(secrets !== undefined && place !== undefined, 'each player with a seat has a place')
    const key = joinSecret === undefined ? undefined : keyOf(joinSecret)
    if (key !== undefined && key === place.joinKey) refuseIfOvertaken(place, repeats)
    else if (previous !== undefined) refuseIfSucceeded(player, secrets.hashes, previous)
    place.joinKey = key
    // Otherwise a laptop that wakes up would take the seat back from the phone on which its player has gone on.
    player.who.pass?.bar(REPLACED)
    secrets.revoke()
    return place
  }

  /** If an earlier hello of this join has a seat, returns the hello that resumes it. Otherwise returns `hello`. */
  withSeat(hello: HelloMessage): HelloMessage {
    const { joinSecret, repeats = 0 } = hello
    if (joinSecret === undefined || hello.resume !== undefined || hello.spectate !== undefined) return hello
    const id = this.idOfSecret.get(keyOf(joinSecret)) ?? ''
    const secrets = this.players.get(id)
    const place = secrets?.place
    if (place === undefined || !place.room.seats.mayResume(place.player)) return hello
    refuseIfOvertaken(place, repeats)
    const secret = asResumeSecret(joinSecret)
    return secrets?.fits(hashOf(secret)) ? { ...hello, room: place.room.id, resume: `${id}.${secret}` } : hello
  }

  /** Throws if this token's player was kicked, plays on in another client, or is kept offline by the console. */
  refuseIfBarred(resume: string, nowMs: number): void {
    const id = playerOf(resume)
    const bar = this.bars.get(id)
    if (bar === undefined || nowMs >= bar.untilMs || !ResumeTokens.fits(resume, id, bar.hashes)) return
    throw NetError.of(bar.reason)
  }

  /** Throws NOT_READY while the player's kick or travel may still be undone. */
  refuseIfSuspended(resume: string): void {
    if (this.suspended.has(playerOf(resume)))
      throw new NetError('NOT_READY', 'your place in the match is changing.', 'Try again in a moment.')
  }

  /** Call this for a player without a seat here, unless their room has resumed from another process. */
  refuseIfLost(resume: string): void {
    if (this.unseated.has(playerOf(resume))) return
    this.refused++
    throw new NetError(
      'RESUME_REFUSED',
      'your match has ended, or was lost when its server stopped.',
      'Join again as a new player.',
    )
  }

  /**
   * Finds the player for a resume token, `<player id>.<secret>`. Throws RESUME_REFUSED if it is not valid. A client that
   * `keepsOld` has only heard nothing over its connection. It gets NOT_READY if this server was the reason, or
   * if it only `probes`, and that connection still delivers.
   */
  find(resume: string, { keepsOld, probes, switches }: Partial<HelloMessage> = {}, nowMs = 0): Place {
    const dot = resume.indexOf('.')
    const secrets = this.players.get(playerOf(resume))
    const fits = secrets?.fits(hashOf(resume.slice(dot + 1))) === true
    const place = secrets?.place
    if (!fits || place === undefined || !place.room.seats.mayResume(place.player)) {
      this.refused++
      const problem =
        'your place in the match is not kept any more: you were away too long, or you play on in another tab.'
      throw new NetError('RESUME_REFUSED', problem, 'Join again as a new player.')
    }
    const { isOpen, client } = place.player.connection
    if (keepsOld && isOpen && client.mayDoubt === true)
      throw new NetError('NOT_READY', 'the server was busy, but your earlier connection works.', 'Use that one.')
    const heardMs = Math.max(place.player.input.receivedAtMs, client.pingedMs ?? 0)
    if (probes && isOpen && nowMs - heardMs < ALIVE_MS)
      throw new NetError('NOT_READY', 'your earlier connection works.', 'Use that one.')
    if (!(switches && isOpen)) this.resumes++
    return place
  }

  /** Whether this is a valid resume token of the player `id`. Compares in constant time. */
  static fits(resume: string, id: string, hashes: SecretHashes): boolean {
    const dot = resume.indexOf('.')
    const fits = new ResumeSecrets(hashes).fits(hashOf(resume.slice(dot + 1)))
    return fits && playerOf(resume) === id
  }
}

/** The player id in a resume token, `<player id>.<secret>`. */
export function playerOf(resume: string): string {
  return resume.slice(0, Math.max(0, resume.indexOf('.')))
}
