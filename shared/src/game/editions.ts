/**
 * An edition is a set of defaults. A game keeps its edition through upgrades of Tickmesh, so a better default does not
 * change a tuned game. Other code reads `game.defaults`, never the edition's number, and lets an explicit option win.
 *
 * A released row never changes. To change a default, add a column in which the released editions keep today's behaviour,
 * and describe it in tickmesh/src/commands/check/edition-changes.ts. Every client downloads this table, so a column that
 * only servers and tools read belongs in server-editions.ts.
 */

import type { ServerDefaults } from './server-editions.ts'

export interface EditionDefaults extends MovedDefaults {
  /** The option of `walk`, for entities. */
  readonly jumpsUphill: boolean
  /** Clients draw riders on their platform and keep joints closed, and lag compensation does the same. */
  readonly drawsCarried: boolean
  /** An interpolated entity is drawn and hit from the tick of its spawn to that of its despawn, and moves all that time. */
  readonly drawsLifetimes: boolean
  /** A ray starts at the fields that the shooter's hitbox names, even if the shooter also has `x` and `y`. */
  readonly raysStartAtHitbox: boolean
  /** A client interpolates a rival with hidden fields while its predictions of it keep failing, whatever `predict` says. */
  readonly interpolatesHiddenMoves: boolean
  /** A child of a turning parent does not drift. Players slide onto a parent, and their jumps are drawn and hit relative to it. */
  readonly steadyRiders: boolean
  /** Without a `platformRadius`, a jump that heads outwards counts as leaving its parent. */
  readonly guessesLandings: boolean
  /** Only a `groundedFlag` makes a type a character. The field name `grounded` decides neither that nor the revision of `walk`. */
  readonly declaresGrounded: boolean
  /** The option of `join`. */
  readonly link: 'websocket' | 'auto'
  /** The option of `join`. */
  readonly resumeAfterReload: boolean
  /** Which numbers `ctx.random()` gives a player's steps in a tick that applies a press, perhaps late. */
  readonly pressRolls: 'currentTick' | 'pressTick' | 'pressTickOnceRead' | 'own'
  /** `ctx.seenBy` has predicted and released entities where the player drew them, and not at the view stamp. */
  readonly rewindsPredicted: boolean
  /** With `predict: 'near'`, a rollback of many bodies solves the distant ones only as far as they are drawn. */
  readonly coastsFarBodies: boolean
}

/** 0.6.0 had these columns in `game.defaults`, so programs may read them there. Tickmesh reads them in server-editions.ts. */
type MovedDefaults = Pick<
  ServerDefaults,
  | 'keepsOmittedScores'
  | 'budgetSparesMovement'
  | 'directBots'
  | 'strictEdits'
  | 'upgrade'
  | 'keepMatches'
  | 'failsOverByDisk'
  | 'replicatesPhysicsState'
  | 'batchesDatagrams'
>

function row(edition: number, pressRolls: EditionDefaults['pressRolls']): EditionDefaults {
  const from2 = edition > 1
  const from3 = edition > 2
  const from4 = edition > 3
  return {
    jumpsUphill: from2,
    drawsCarried: from2,
    raysStartAtHitbox: from2,
    keepsOmittedScores: from2,
    budgetSparesMovement: from2,
    steadyRiders: from3,
    resumeAfterReload: from3,
    directBots: from3,
    strictEdits: from3,
    upgrade: from3,
    keepMatches: from3,
    failsOverByDisk: from3,
    replicatesPhysicsState: from3,
    batchesDatagrams: from3,
    drawsLifetimes: from4,
    declaresGrounded: from4,
    rewindsPredicted: from4,
    coastsFarBodies: from4,
    interpolatesHiddenMoves: edition === 3,
    guessesLandings: edition === 3,
    link: from3 ? 'auto' : 'websocket',
    pressRolls,
  }
}

/** Editions 1, 2 and 3 have the defaults of the releases 0.4.0, 0.5.0 and 0.6.0. */
export const EDITIONS: Readonly<Record<number, EditionDefaults>> = {
  1: row(1, 'currentTick'),
  2: row(2, 'pressTick'),
  3: row(3, 'pressTickOnceRead'),
  4: row(4, 'own'),
}

/** The edition of a game that names none. */
export const IMPLIED_EDITION = 2
