/**
 * `joinOver` and `joinThrough`: join with links and a clock of your own, for tests, bots and benches. They have their
 * own file because it always loads the determinism check (`syncTestTicks`), which clients should not download.
 */
import type { Game, Shape } from '@tickmesh/shared'
import { checkOptions, FULL_TEXTS, IN_DEVELOPMENT, type Link } from '@tickmesh/shared/internal'
import type { JoinOptions } from '../api/join-options.ts'
import type { Room } from '../api/room.ts'
import { TransportAdvisor } from '../connection/transport-advisor.ts'
import type { Report } from '../diagnostics/dev-warning.ts'
import { predictionWithDiagnostics, reportToConsole } from '../diagnostics/prediction-diagnostics.ts'
import type { ClientHost } from '../platform/client-host.ts'
import { ClientSyncTest } from '../prediction/client-sync-test.ts'
import type { RollbackPrediction } from '../prediction/rollback-reconciliation.ts'
import type { Redial } from '../session/reconnect-attempt.ts'
import { joinWithRetry } from '../session/rejoin.ts'
import { connectAndJoin, type Dial, withJoinOrder } from './join.ts'
import { joinOpenLink } from './join-open-link.ts'

/** @internal `redial` opens another link when the first one is lost. Without it, a lost link ends the room. */
export interface JoinOverOptions<S extends Shape> extends JoinOptions<S> {
  readonly redial?: Redial
  /**
   * Called for each mistake that the client finds in the game, such as a constant misprediction. Production builds do
   * not run these checks.
   */
  readonly report?: Report | undefined
  /** @internal Replaces the prediction, and with it the checks behind `report`. The bench measures corrections with it. */
  readonly prediction?: typeof RollbackPrediction | undefined
}

/**
 * Like `join`, over a link that is already open. Attaches to the link at once, so that no message gets lost.
 * @internal
 */
export function joinOver<S extends Shape>(
  game: Game<S>,
  link: Link,
  host: ClientHost,
  options: JoinOverOptions<S> = {},
): Promise<Room<S>> {
  checkOptions('joinOver', options)
  const checked = { ...options, SyncTest: ClientSyncTest }
  if (!FULL_TEXTS || options.prediction) return joinOpenLink(game, link, host, checked)
  const { report = IN_DEVELOPMENT && options.development === true ? reportToConsole(host) : undefined } = options
  return joinOpenLink(game, link, host, { ...checked, prediction: report && predictionWithDiagnostics(report) })
}

/**
 * Like `join`, but opens its links with your function `open`. When the room moves to another shard, the client connects
 * there.
 * @internal
 */
export function joinThrough<S extends Shape>(
  game: Game<S>,
  url: string,
  host: ClientHost,
  open: Dial,
  options: JoinOptions<S> = {},
): Promise<Room<S>> {
  const { development = false, syncTestTicks = development ? 1 : 0 } = options
  const ordered = { ...withJoinOrder(options), Advisor: TransportAdvisor }
  const full = development || syncTestTicks > 0 ? { ...ordered, SyncTest: ClientSyncTest } : ordered
  return joinWithRetry(host, options, () => connectAndJoin(game, url, full, host, open))
}
