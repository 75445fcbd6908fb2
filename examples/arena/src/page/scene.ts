/** The Phaser scene, which draws the frames of a match. */

import type { EntityObjects, FrameInfo } from '@tickmesh/client'
import Phaser from 'phaser'
import type { ArenaView, PickupView, RocketView } from '../arena-room.ts'
import { DebugLayer } from './debug-layer.ts'
import { Effects } from './effects.ts'
import { Fighters, type Profile } from './fighters.ts'
import { drawGround } from './ground.ts'
import { palette } from './palette.ts'
import { pickupSprites, rocketSprites } from './props.ts'
import { pixelRatio, usesWebGl } from './quality.ts'
import { paintTextures } from './textures.ts'
import { ViewCamera } from './view-camera.ts'

export interface Frame extends FrameInfo {
  readonly view: ArenaView
  readonly dtMs: number
  /**
   * The direction in which the player aims, in radians. It comes from the mouse, not from the server, so it has no
   * delay.
   */
  readonly aim: number
  /** The mouse's distance from the centre of the screen, in canvas pixels. */
  readonly pointerX: number
  readonly pointerY: number
  profile(seat: number): Profile
  /** The server's newest snapshot, for the debug view. */
  readonly server: ArenaView | undefined
}

export class Stage {
  readonly scene: Phaser.Scene
  readonly effects: Effects
  readonly fighters: Fighters
  readonly debug: DebugLayer
  readonly view: ViewCamera
  private readonly rockets: EntityObjects<RocketView, unknown>
  private readonly pickups: EntityObjects<PickupView, unknown>
  private matchRuns = false

  constructor(scene: Phaser.Scene) {
    paintTextures(scene)
    drawGround(scene)
    this.effects = new Effects(scene)
    this.fighters = new Fighters(scene)
    this.rockets = rocketSprites(scene, this.effects)
    this.pickups = pickupSprites(scene)
    this.debug = new DebugLayer(scene)
    this.view = new ViewCamera(scene.cameras.main)
    this.scene = scene
  }

  /** Called by Phaser in each step of its loop. */
  update(dtMs: number): void {
    this.effects.update(dtMs)
    if (!this.matchRuns) this.view.wander(dtMs / 1000)
  }

  render(frame: Frame): void {
    this.matchRuns = true
    const { view, nowMs } = frame
    const own = [...view.player].find(({ owner }) => owner === frame.own)
    const dt = frame.dtMs / 1000
    if (own === undefined) this.view.rest(dt)
    else this.view.follow(own.x, own.y, frame.pointerX, frame.pointerY, dt)
    this.fighters.begin(view.player, frame)
    for (const fighter of view.player) {
      const isOwn = fighter.owner === frame.own
      this.fighters.draw(fighter, frame.profile(fighter.owner), isOwn, isOwn ? frame.aim : fighter.aim, this.view.zoom)
    }
    this.rockets.show(view.rocket, frame)
    this.pickups.show(view.pickup, frame)
    this.debug.draw(frame.server?.player ?? [], frame.server?.rocket ?? [], nowMs)
  }

  /** Removes the match from the scene except the pickups. */
  endMatch(): void {
    this.matchRuns = false
    this.fighters.clear()
    this.rockets.clear()
    this.debug.clear()
  }
}

class ArenaScene extends Phaser.Scene {
  private readonly ready: (stage: Stage) => void
  private stage: Stage | undefined

  constructor(ready: (stage: Stage) => void) {
    super('arena')
    this.ready = ready
  }

  create(): void {
    this.stage = new Stage(this)
    this.ready(this.stage)
  }

  override update(_time: number, deltaMs: number): void {
    this.stage?.update(deltaMs)
  }
}

export function startScene(parent: HTMLElement): Promise<Stage> {
  return new Promise((resolve) => {
    const game = new Phaser.Game({
      type: usesWebGl ? Phaser.AUTO : Phaser.CANVAS,
      parent,
      backgroundColor: palette.void,
      width: Math.round(window.innerWidth * pixelRatio()),
      height: Math.round(window.innerHeight * pixelRatio()),
      scale: { mode: Phaser.Scale.NONE, zoom: 1 / pixelRatio() },
      render: { powerPreference: 'high-performance' },
      fps: { smoothStep: false },
      audio: { noAudio: true },
      input: { keyboard: false, mouse: false, touch: false, gamepad: false },
      banner: false,
      scene: new ArenaScene(resolve),
    })
    // To smooth the enlarged canvas in software would take longer than to draw it.
    if (!usesWebGl) parent.style.imageRendering = 'pixelated'
    window.addEventListener('resize', () => {
      // Resize first: `setZoom` computes the canvas size on the page from the new game size.
      game.scale.resize(Math.round(window.innerWidth * pixelRatio()), Math.round(window.innerHeight * pixelRatio()))
      game.scale.setZoom(1 / pixelRatio())
    })
  })
}
