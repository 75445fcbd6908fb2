/** Follows the travels of one person in a test, as a page does, and keeps what the person has seen in each game. */
import { type ClientHost, type FrameView, otherGame, type Room } from '@tickmesh/client'
import { TravelFollower } from '@tickmesh/client/journey'
import type { CloseReason, Game, InputSample, Shape } from '@tickmesh/shared'
import { settingsOf } from '../bots/settings-of.ts'

type Values = Readonly<Record<string, unknown>>

/** A person's time in one room. */
export class RoomVisit<S extends Shape> {
  readonly room: Room<S>
  view: FrameView<S> | undefined
  frames = 0
  end: CloseReason | undefined
  readonly events = new Map<string, Values[]>()
  readonly messages = new Map<string, Values[]>()

  constructor(game: Game<S>, room: Room<S>) {
    this.room = room
    room.onFrame((view) => {
      this.view = view
      this.frames++
    })
    room.onClose((reason) => {
      this.end = reason
    })
    for (const { name } of game.events) {
      const seen: Values[] = []
      this.events.set(name, seen)
      room.onEvent(name, (values) => void seen.push(values))
      room.onEventWithdrawn(name, (values) => void seen.splice(seen.indexOf(values), 1))
    }
    for (const { name } of game.toClient) {
      const got: Values[] = []
      this.messages.set(name, got)
      room.onMessage(name, (values) => void got.push(values))
    }
  }
}

export class MultiRoomTestPlayer {
  /** The inputs that the test holds. A travel lets go of them. */
  held: object = {}
  #game: Game
  readonly #travelFollower: TravelFollower
  readonly #report: (error: unknown) => void
  /** The newest visit of each game, by its id. */
  readonly #visits = new Map<string, unknown>()

  /** `sample` is for the first game. `report` gets the error if neither the destination nor the earlier room takes the player. */
  constructor(
    [first, ...others]: readonly [Game, ...Game[]],
    host: ClientHost,
    sample: () => object,
    report: (error: unknown) => void,
  ) {
    const entry = (game: Game, read: () => object) =>
      otherGame(game, { sample: read as () => InputSample<Shape['inputs']> })
    this.#travelFollower = new TravelFollower(
      entry(first, sample),
      others.map((game) => entry(game, () => this.held)),
      host,
    )
    this.#report = report
    this.#game = first
  }

  get hasArrived(): boolean {
    return this.#visits.size > 0
  }

  /** The game of the newest visit. */
  get game(): Game {
    return this.#game
  }

  /** The newest visit. Its room is closed while the person travels. */
  get now(): RoomVisit<Shape> {
    return this.visitOf(this.#game)
  }

  visitOf<S extends Shape>(game: Game<S>): RoomVisit<S> {
    const visit = this.#visits.get(game.id)
    if (visit !== undefined) return visit as RoomVisit<S>
    throw new Error(
      `the player has not been in the game "${game.id}". Run the match until its \`roomId\` is the destination.`,
    )
  }

  release(): void {
    this.held = settingsOf(this.#game, this.held)
  }

  arrive(joined: object): void {
    const room = joined as Room<Shape>
    this.#game = this.#travelFollower.now.game
    this.#visits.set(this.#game.id, new RoomVisit(this.#game, room))
    room.onClose(({ code }) => {
      if (code !== 'TRAVEL') return
      this.held = {}
      this.#travelFollower.next(room).then((next) => this.arrive(next), this.#report)
    })
  }
}
