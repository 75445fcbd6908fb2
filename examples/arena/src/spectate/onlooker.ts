/** Draws a match for a viewer who does not play in it: a spectator, or the viewer of a recording. */
import type { FrameInfo, Room } from '@tickmesh/client'
import type { Seat } from '@tickmesh/shared'
import { playInScene } from 'tickmesh/phaser'
import type { ArenaView } from '../arena-room.ts'
import type { ArenaShape } from '../game.ts'
import type { Boards, Score } from '../page/boards.ts'
import type { Profile } from '../page/fighters.ts'
import type { Stage } from '../page/scene.ts'
import type { FreeCamera } from './free-camera.ts'
import { type ArenaEvent, showEvent } from './show-event.ts'

export interface OnlookerParts {
  readonly stage: Stage
  readonly boards: Boards
  readonly camera: FreeCamera
  /** Called when the scores have changed, or the camera follows another seat. */
  showScores(scores: readonly Score[], following: Seat): void
}

const EVENTS = ['shot', 'launch', 'dash', 'explosion', 'heal', 'hurt', 'kill'] as const
const nobody: Profile = { name: '', color: 0 }

export class Onlooker {
  /** What the newest frame showed. */
  view: ArenaView | undefined
  private readonly room: Room<ArenaShape>
  private readonly parts: OnlookerParts
  private lastMs = 0
  private shownSeat = -1

  constructor(room: Room<ArenaShape>, parts: OnlookerParts) {
    this.room = room
    this.parts = parts
    playInScene(parts.stage.scene, room, ({ onFrame }) => onFrame((view, frame) => this.frame(view, frame)))
    room.onAttributes(() => this.showScores())
    for (const name of EVENTS) room.onEvent(name, (values) => this.show({ name, values } as ArenaEvent))
  }

  readonly profile = (seat: Seat): Profile => this.room.players.get(seat)?.attributes ?? nobody

  private frame(view: ArenaView, frame: FrameInfo): void {
    const { stage, camera } = this.parts
    const dtMs = this.lastMs === 0 ? 16 : Math.min(100, frame.nowMs - this.lastMs)
    this.lastMs = frame.nowMs
    this.view = view
    const target = [...view.player].find(({ owner }) => owner === camera.following)
    camera.update(dtMs / 1000, target)
    const still = { aim: 0, pointerX: 0, pointerY: 0, server: undefined }
    stage.render({ ...frame, view, dtMs, profile: this.profile, ...still })
    if (camera.following === this.shownSeat) return
    this.shownSeat = camera.following
    this.showScores()
  }

  private showScores(): void {
    const { boards, camera } = this.parts
    boards.showScores(this.scores(), camera.following)
    this.parts.showScores(this.scores(), camera.following)
  }

  private scores(): Score[] {
    return [...this.room.players.values()].map(({ seat, attributes }) => ({ seat, ...attributes }))
  }

  private show(event: ArenaEvent): void {
    const { stage, boards, camera } = this.parts
    const ownerOf = (id: number) => this.view?.player.get(id)?.owner ?? 0
    showEvent(stage, { profile: this.profile, ownerOf }, event)
    if (event.name !== 'kill') return
    const { killer, victim, weapon } = event.values
    const [by, dead] = [killer, victim].map((seat) => this.scores().find((score) => score.seat === seat))
    boards.killed(by, dead, weapon, camera.following !== 0 && [killer, victim].includes(camera.following))
  }
}
