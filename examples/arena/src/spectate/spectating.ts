/**
 * Watches a match as a spectator: `?spectate=10` in the page's URL is ten seconds behind the players. The camera moves
 * freely or follows a player. Tab and Shift+Tab switch between players, WASD or the mouse free the camera.
 */
import { type Room, spectate } from '@tickmesh/client'
import type { CloseReason, Seat } from '@tickmesh/shared'
import { type ArenaShape, arena } from '../game.ts'
import { element, setText } from '../page/dom.ts'
import { linkAsked } from '../page/link-asked.ts'
import type { MatchParts } from '../page/match.ts'
import { FreeCamera } from './free-camera.ts'
import { Onlooker } from './onlooker.ts'

/** The longest delay that the page's URL can ask for, in seconds. The server may allow less. */
const MAX_SECONDS = 86_400

/** The delay in the page's URL, in ms. Undefined if the URL has none: then the player plays instead of watching. */
export function delayAsked(search: string): number | undefined {
  const text = new URLSearchParams(search).get('spectate')
  if (text === null) return undefined
  const seconds = text === '' ? 0 : Number(text)
  return Number.isFinite(seconds) && seconds >= 0 ? Math.min(seconds, MAX_SECONDS) * 1000 : 0
}

/** The spectator's label and camera. All matches on the page use the same ones. */
export class Seats {
  readonly root = element('div', 'spectating')
  readonly camera: FreeCamera
  private readonly whom = element('b', '')

  constructor({ stage, surface }: MatchParts, delayMs: number) {
    this.camera = new FreeCamera(stage.view, surface, () => {})
    const late = delayMs === 0 ? 'live' : `${delayMs / 1000} s behind`
    this.root.append(element('strong', '', 'SPECTATING'), `, ${late}`, this.whom, element('kbd', '', 'Tab'))
    document.body.classList.add('spectator')
  }

  show(name: string): void {
    setText(this.whom, name === '' ? 'free camera' : name)
  }
}

export class Spectating {
  readonly room: Room<ArenaShape>
  /** Resolves when the spectator has seen the end of the match, or when the connection is lost. */
  readonly ended: Promise<CloseReason>
  private readonly parts: MatchParts
  private readonly seats: Seats

  /**
   * Resolves when there is something to see. If the match is younger than the delay, that takes a while. Rejects with
   * the SDK's NetError.
   */
  static async watch(parts: MatchParts, seats: Seats, url: string, delayMs: number): Promise<Spectating> {
    const { wrapLink } = parts.netPanel.network
    return new Spectating(
      await spectate(arena, url, { delayMs, wrapLink, link: linkAsked(window.location.search), retryMs: 120_000 }),
      parts,
      seats,
    )
  }

  /** Watches the same room again after this one has ended, also while its server restarts. */
  async again(): Promise<Spectating> {
    return new Spectating(await this.room.joinAgain(), this.parts, this.seats)
  }

  private constructor(room: Room<ArenaShape>, parts: MatchParts, seats: Seats) {
    this.room = room
    this.parts = parts
    this.seats = seats
    this.ended = new Promise((resolve) => room.onClose(resolve))
    const { camera } = seats
    const showScores = () => seats.show(profile(camera.following).name)
    const { profile } = new Onlooker(room, { stage: parts.stage, boards: parts.boards, camera, showScores })
    room.onFrame((view, { nowMs }) => {
      const target = [...view.player].find(({ owner }) => owner === camera.following)
      parts.minimap.draw(view, camera.following, target?.aim ?? 0, profile, nowMs)
      parts.net.frame(room.stats, nowMs)
    })
    room.onStall((stall) => parts.notice.stall(stall, arena.tickRate))
    room.onConnection((state) => parts.notice.connection(state))
    const onKey = (event: KeyboardEvent) => this.keyDown(event)
    window.addEventListener('keydown', onKey)
    parts.netPanel.watch(room)
    void this.ended.then(() => {
      window.removeEventListener('keydown', onKey)
      parts.netPanel.stop()
      parts.notice.hide()
      parts.stage.endMatch()
    })
  }

  /** The seat that the camera follows; 0 if it moves freely. */
  get following(): Seat {
    return this.seats.camera.following
  }

  private keyDown(event: KeyboardEvent): void {
    if (event.code !== 'Tab') return
    event.preventDefault()
    const { camera } = this.seats
    const seats = [0, ...[...this.room.players.keys()].sort((a, b) => a - b)]
    const at = Math.max(0, seats.indexOf(camera.following)) + (event.shiftKey ? -1 : 1)
    camera.following = seats.at(at % seats.length) ?? 0
  }
}
