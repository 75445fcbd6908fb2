/**
 * The games of one server. They share the names of rooms: a room belongs to the game that has opened it. A game's id is
 * part of its schema, so a version also says which game is meant.
 */
import { NetError } from '@tickmesh/shared'
import { type CompiledGame, versionsCompatible, versionText } from '@tickmesh/shared/internal'
import { compileInterest } from '../interest/compiled-interest.ts'
import { checkedRules, type UntypedRules } from '../room/api/check-rules.ts'
import type { GameWithRules } from '../room/api/game-with-rules.ts'
import type { Rules } from '../room/api/rules-api.ts'
import { unpackHead } from '../room/backup/keyframe-header.ts'
import { type NextVersion, type Upgrader, upgraderOf } from '../room/backup/upgrade-room.ts'
import { type GameCodecs, makeGameCodecs } from '../room/connection/game-codecs.ts'
import type { Keyframe } from '../room/match/standby-stream.ts'

export interface HostedGame {
  readonly game: CompiledGame
  readonly rules: UntypedRules
  readonly codecs: GameCodecs
  readonly upgrader: Upgrader
  readonly version: string
}

/** The versions of all games must fit into a shard's gossip tags. */
const MAX_GAMES = 8
/** The default room, and those into which it overflows. */
const MAIN = /^main(-\d{1,4})?$/

export class HostedGames {
  readonly first: HostedGame
  readonly all: readonly HostedGame[]
  /** Converts each match with the rules of its game. */
  readonly upgrader: Upgrader

  /** Throws BAD_ARGUMENT. */
  constructor(
    first: GameWithRules,
    further: readonly GameWithRules[] = [],
    ArrivingCharacters?: NextVersion['ArrivingCharacters'],
  ) {
    if (further.length >= MAX_GAMES)
      throw wrong(`the server got ${further.length + 1} games.`, `Give it at most ${MAX_GAMES}.`)
    this.first = hosted(first, ArrivingCharacters)
    this.all = [this.first, ...further.map((one) => hosted(one, ArrivingCharacters))]
    const twice = this.all.find((one) => this.named(one.game.id) !== one)
    if (twice !== undefined)
      throw wrong(`two games have the id "${twice.game.id}".`, 'List each game once, with its own id.')
    this.upgrader = {
      isAllowed: this.all.some(({ upgrader }) => upgrader.isAllowed),
      withWayBack: (keyframe) => this.ofCopy(keyframe).upgrader.withWayBack(keyframe),
      allows: (keyframe) => this.ofCopy(keyframe).upgrader.allows(keyframe),
      isNeeded: (keyframe, records) => this.ofCopy(keyframe).upgrader.isNeeded(keyframe, records),
      upgrade: (keyframe, records) => this.ofCopy(keyframe).upgrader.upgrade(keyframe, records),
    }
  }

  named(id: string): HostedGame | undefined {
    return this.all.find(({ game }) => game.id === id)
  }

  /** Like `named`, for an id from the game's own code. Throws BAD_ARGUMENT. */
  need(id: string): HostedGame {
    const found = this.named(id)
    if (found !== undefined) return found
    const ids = this.all.map(({ game }) => game.id).join(', ')
    throw wrong(`this server has no game "${id}".`, `Add it to \`games\`, or use one of these: ${ids}.`)
  }

  ofVersion(version: string | undefined): HostedGame | undefined {
    return version === undefined ? undefined : this.all.find((one) => versionsCompatible(one.version, version))
  }

  /** A copy of an unknown game goes to the first one, which refuses it. */
  ofCopy({ about }: Keyframe): HostedGame {
    return this.named(unpackHead(about)?.game ?? '') ?? this.first
  }

  /** The game to which a name belongs: `main` to the first one, `cave` and `cave-7` to the game `cave`. */
  ownerOf(room: string): HostedGame | undefined {
    if (MAIN.test(room)) return this.first
    const owners = this.all.filter(({ game }) => `${room}-`.startsWith(`${game.id}-`))
    return owners.sort((a, b) => b.game.id.length - a.game.id.length)[0]
  }

  /** The room that a player of this game means by a name. Throws GAME_MISMATCH if the name belongs to another game. */
  roomFor(game: string, room: string): string {
    if (MAIN.test(room) && game !== this.first.game.id) return `${game}-${room}`
    this.refuseName(game, room)
    return room
  }

  refuseName(game: string, room: string): void {
    refuseOtherGame(game, room, this.ownerOf(room)?.game.id ?? game)
  }
}

export function refuseOtherGame(wanted: string, room: string, owner: string): void {
  if (wanted === owner) return
  const problem = `the room "${room}" belongs to the game "${owner}", not to "${wanted}".`
  throw new NetError('GAME_MISMATCH', problem, `Choose another room, such as "${wanted}-1".`)
}

function hosted(
  { game, rules: given }: GameWithRules,
  ArrivingCharacters: NextVersion['ArrivingCharacters'],
): HostedGame {
  const rules = checkedRules(game, given as Rules, wrong)
  const codecs = makeGameCodecs(game)
  // Throws BAD_ARGUMENT if the rule does not fit the game.
  if (rules.interest !== undefined) compileInterest(codecs.encoder.layout, rules.interest)
  return {
    game,
    rules,
    codecs,
    upgrader: upgraderOf({ game, rules, ArrivingCharacters }),
    version: versionText(game.schemaHash, game.build),
  }
}

function wrong(problem: string, remedy: string): NetError {
  return new NetError('BAD_ARGUMENT', problem, remedy)
}
