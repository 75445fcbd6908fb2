/** A room as the host runs it: the core, with the features that its game and its server use. */
import type { CloseReason } from '@tickmesh/shared'
import type { CompiledGame } from '@tickmesh/shared/internal'
import type { UntypedRules } from '../room/api/check-rules.ts'
import type { GameCodecs } from '../room/connection/game-codecs.ts'
import type { GracePeriods } from '../room/players/grace-periods.ts'
import type { ServerPlayer } from '../room/players/player.ts'
import { CoreRoom } from '../room/room.ts'
import type { AssemblyOptions } from '../room/room-assembly.ts'
import type { Kicks } from '../room/seats/kicks.ts'
import type { TickedRoom, TickHandle } from '../tick/tick-loop.ts'
import { TriedDeliveries } from './deliveries/tried-deliveries.ts'
import type { RankedMatch } from './ranked/ranked-match.ts'
import { JournalRecorder, type Recording } from './recording/journal-recorder.ts'
import type { RoomSaves } from './saves/room-saves.ts'
import type { Saves } from './saves/saves.ts'
import { SpectatorFeature } from './spectators/spectator-feature.ts'
import { SpectatorFeed } from './spectators/spectator-feed.ts'
import type { SpectatorLimits } from './spectators/spectator-limits.ts'
import { SpectatorView } from './spectators/spectator-view.ts'
import { WaitingRoom } from './waiting-room/waiting-room.ts'
import { KillCams } from './watch/kill-cams.ts'
import { SavedSeats } from './worlds/saved-seats.ts'

interface FeatureOptions {
  /** Brings the code of saves and ranking, so that a server without a database does not load it. */
  readonly saves?: Saves | undefined
  readonly spectators: SpectatorLimits | undefined
  readonly spectatesOnDemand?: boolean | undefined
  /** True once the server drains or stops. */
  readonly isServerStopping?: (() => boolean) | undefined
}

export class ServerRoom extends CoreRoom {
  /** Sends the delayed match to spectators. Undefined if the server allows none. */
  feed: SpectatorFeed | undefined
  /** Undefined if the game saves nothing. */
  readonly saves: RoomSaves | undefined
  /** Undefined unless a ranked queue has made this room. */
  readonly ranked: RankedMatch | undefined
  readonly kicks: Kicks
  readonly graces: GracePeriods
  readonly triedDeliveries = new TriedDeliveries()
  readonly #makeFeed: () => SpectatorFeed | undefined

  constructor(
    game: CompiledGame,
    rules: UntypedRules,
    codecs: GameCodecs,
    options: AssemblyOptions & FeatureOptions,
    schedule: (room: TickedRoom, batchTicks: number) => TickHandle,
  ) {
    super(game, rules, codecs, options, schedule)
    const { features, states, match, time } = this.core
    const { interest, notifier, output, onPlainType, held, replication, inbox } = this.traffic
    const { handle } = time
    /** Removes a player for good, even if its connection is lost. */
    const dismiss = (player: ServerPlayer, reason: CloseReason): void => {
      handle.wake()
      output.dismiss(player, reason)
    }

    const { spectators } = options
    this.#makeFeed = () => {
      if (spectators === undefined) return undefined
      const view = interest && new SpectatorView(match, interest, replication)
      return new SpectatorFeed(match, codecs, notifier, options, spectators, onPlainType, view)
    }
    const feed = options.spectatesOnDemand ? undefined : this.#makeFeed()
    const { seats, backup, triedDeliveries } = this
    const parts = { ...this.core, rules, seats, backup, output, held, feed, handle, options, dismiss, triedDeliveries }
    features.add(feed && new SpectatorFeature(feed, this.core))
    const watches = features.add(states.add(game.watch && new KillCams(this.core, codecs, interest)))
    const saves = states.add(options.saves?.forRoom(parts))
    const savedSeats =
      saves?.isWaking === true ? new SavedSeats({ ...parts, teams: this.seating.teams, saves }) : undefined
    // The seats come first, so that a save which begins in a tick has that tick's seats.
    features.add(states.add(savedSeats))
    features.add(saves)
    features.add(saves?.characters)
    features.add(saves?.characters?.fieldSync)
    features.add(this.core.answers?.owned)
    const ranked = features.add(options.saves?.ranking?.forRoom(options, parts))
    // It comes last, so that no game starts in a room that another feature closes in this tick.
    features.add(rules.waitingRoom && new WaitingRoom(rules.waitingRoom, { ...parts, inbox }))

    features.services = { saves, savedSeats, ranked, watches, spectators: feed }
    this.core.commit.saves = saves
    this.feed = feed
    this.kicks = this.core.kicks
    this.graces = this.core.graces
    this.saves = saves
    this.ranked = ranked
  }

  /** Returns the feed for a new spectator. With `spectatesOnDemand`, it begins now, like that of a resumed room. */
  openFeed(): SpectatorFeed | undefined {
    if (this.feed !== undefined) return this.feed
    const { features, match } = this.core
    this.feed = this.#makeFeed()
    features.add(this.feed && new SpectatorFeature(this.feed, this.core))?.continued(match.tick)
    features.services = { ...features.services, spectators: this.feed }
    return this.feed
  }

  /** Call this between two ticks, once the room is ready to run. The console adds its feature when it first needs it. */
  start(recording: Recording | undefined): void {
    this.core.features.add(recording && new JournalRecorder(this.backup.parts, recording))
    this.backup.start()
  }
}
