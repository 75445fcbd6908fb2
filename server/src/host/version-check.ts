/** Decides whether this server, or another shard of its cluster, runs a client's version of the game. */

import type { CloseReason } from '@tickmesh/shared'
import type { HelloMessage, LobbyHello } from '@tickmesh/shared/internal'
import { mismatchOf, otherVersion } from '../connections/version-mismatch.ts'
import type { SessionHost } from './session-state.ts'

/**
 * Returns why the client cannot play here. `orElsewhere`: another shard may run the client's version of the game, so
 * that clients can use any shard during a release.
 */
export function versionMismatch(
  { games, directory, admission }: SessionHost,
  hello: HelloMessage | LobbyHello,
  orElsewhere: boolean,
): CloseReason | undefined {
  const { game, upgrader } = games.named(hello.game) ?? games.first
  const mismatch = mismatchOf(hello, game)
  // A release may have added the game.
  if (mismatch?.code === 'GAME_MISMATCH' && orElsewhere && directory?.isCurrent?.(hello.schema, hello.build))
    return undefined
  if (mismatch?.code !== 'SCHEMA_MISMATCH') return mismatch
  if (orElsewhere) return directory?.hasBuild?.(hello.schema, hello.build) === true ? undefined : mismatch
  return hello.t === 'hello' && directory?.isCurrent?.(hello.schema, hello.build) === true
    ? otherVersion(
        hello,
        directory.isUpgrading?.() === true,
        upgrader.isAllowed && admission.resumeTokens.knowsPlayerOf(hello.resume),
      )
    : mismatch
}
