/**
 * Draws the fighters: shadow, glow, body, gear, name, health bar and spawn shield. Each entity has its own sprites,
 * which are removed with it.
 */

import { type EntityObjects, entityObjects, type FrameInfo } from '@tickmesh/client'
import Phaser from 'phaser'
import type { FighterView } from '../arena-room.ts'
import { MUZZLE, player } from '../tuning.ts'
import { depth } from './depth.ts'
import { palette, playerColor } from './palette.ts'
import { pixelRatio } from './quality.ts'
import { tinted } from './textures.ts'

const BODY_SCALE = 0.47
const FLASH_MS = 110
const RECOIL_MS = 90
const MUZZLE_MS = 55

export interface Profile {
  readonly name: string
  readonly color: number
}

interface Sprites {
  readonly shadow: Phaser.GameObjects.Image
  readonly glow: Phaser.GameObjects.Image
  readonly body: Phaser.GameObjects.Image
  readonly hurt: Phaser.GameObjects.Image
  readonly gear: Phaser.GameObjects.Image
  readonly muzzle: Phaser.GameObjects.Image
  readonly name: Phaser.GameObjects.Text
  /** Time of the display frame in which the fighter was last hurt, in ms. */
  hurtAt: number
  /** Time of the display frame in which the fighter last shot, in ms. */
  shotAt: number
  shownName: string
  shownColor: number | undefined
}

export class Fighters {
  private readonly bars: Phaser.GameObjects.Graphics
  private readonly sprites: EntityObjects<FighterView, Sprites>
  private nowMs = 0

  constructor(scene: Phaser.Scene) {
    this.bars = scene.add.graphics().setDepth(depth.bars)
    this.sprites = entityObjects({
      create: () => addSprites(scene),
      remove({ shadow, glow, body, hurt, gear, muzzle, name }) {
        for (const part of [shadow, glow, body, hurt, gear, muzzle, name]) part.destroy()
      },
    })
  }

  /** Starts a frame. Then call `draw` for each fighter. */
  begin(fighters: Iterable<FighterView>, frame: FrameInfo): void {
    this.nowMs = frame.nowMs
    this.bars.clear()
    this.sprites.show(fighters, frame)
  }

  clear(): void {
    this.bars.clear()
    this.sprites.clear()
  }

  draw(view: FighterView, profile: Profile, own: boolean, aim: number, zoom: number): void {
    const sprites = this.sprites.get(view.id)
    if (sprites === undefined) return
    const color = playerColor(profile.color)
    const sinceHurt = this.nowMs - sprites.hurtAt
    const sinceShot = this.nowMs - sprites.shotAt
    const recoil = sinceShot < RECOIL_MS ? 5 * (1 - sinceShot / RECOIL_MS) : 0
    const hurt = sinceHurt < FLASH_MS ? 1 - sinceHurt / FLASH_MS : 0

    if (sprites.shownColor !== color) {
      sprites.glow.setTexture(tinted(sprites.glow.scene, 'glow', color))
      sprites.body.setTexture(tinted(sprites.body.scene, 'body', color))
      sprites.shownColor = color
    }
    sprites.shadow.setPosition(view.x + 4, view.y + 8)
    sprites.glow.setPosition(view.x, view.y).setAlpha(own ? 0.5 : 0.3)
    sprites.body.setPosition(view.x, view.y).setScale(BODY_SCALE * (1 + 0.12 * hurt))
    sprites.hurt.setPosition(view.x, view.y).setScale(sprites.body.scale).setAlpha(hurt)
    sprites.gear.setPosition(view.x - Math.cos(aim) * recoil, view.y - Math.sin(aim) * recoil).setRotation(aim)
    const flash = sinceShot < MUZZLE_MS
    sprites.muzzle.setVisible(flash)
    if (flash) {
      sprites.muzzle.setPosition(view.x + Math.cos(aim) * MUZZLE, view.y + Math.sin(aim) * MUZZLE).setRotation(aim)
      sprites.muzzle.setScale(0.5 + 0.03 * ((this.nowMs * 7) % 10), 0.7)
    }
    this.drawName(sprites, profile, own, zoom)
    this.drawBars(view, color, own)
  }

  /** Where a fighter was last drawn. */
  at(id: number): { readonly x: number; readonly y: number } | undefined {
    return this.sprites.get(id)?.body
  }

  hurt(id: number): void {
    const sprites = this.sprites.get(id)
    if (sprites !== undefined) sprites.hurtAt = this.nowMs
  }

  shot(id: number): void {
    const sprites = this.sprites.get(id)
    if (sprites !== undefined) sprites.shotAt = this.nowMs
  }

  private drawName(sprites: Sprites, profile: Profile, own: boolean, zoom: number): void {
    if (sprites.shownName !== profile.name) {
      sprites.name.setText(profile.name)
      sprites.shownName = profile.name
    }
    const ratio = pixelRatio()
    sprites.name
      .setVisible(!own)
      .setScale(ratio / zoom)
      .setPosition(sprites.body.x, sprites.body.y - player.radius - 15)
  }

  private drawBars(view: FighterView, color: number, own: boolean): void {
    const { bars } = this
    if (view.shield > 0) {
      const pulse = 0.55 + 0.25 * Math.sin(this.nowMs / 90)
      bars.lineStyle(2.5, palette.accent, pulse).strokeCircle(view.x, view.y, player.radius + 8)
      bars.fillStyle(palette.accent, 0.08).fillCircle(view.x, view.y, player.radius + 8)
    }
    if (own) {
      bars.lineStyle(2, color, 0.55).strokeCircle(view.x, view.y, player.radius + 5)
      return
    }
    const width = 42
    const left = view.x - width / 2
    const top = view.y - player.radius - 13
    const share = view.hp / player.hp
    bars.fillStyle(palette.ink, 0.85).fillRect(left - 1.5, top - 1.5, width + 3, 7)
    bars.fillStyle(share > 0.35 ? color : palette.danger).fillRect(left, top, width * share, 4)
  }
}

function addSprites(scene: Phaser.Scene): Sprites {
  const image = (key: string, at: number) => scene.add.image(0, 0, key).setDepth(at)
  const name = scene.add.text(0, 0, '', {
    fontFamily: 'Inter, system-ui, sans-serif',
    fontSize: '13px',
    fontStyle: '600',
    color: '#e9effd',
  })
  name
    .setOrigin(0.5, 1)
    .setDepth(depth.names)
    .setResolution(window.devicePixelRatio || 1)
  name.setStroke('#0a0e1a', 4)
  return {
    shadow: image(tinted(scene, 'shadow', palette.shadow), depth.shadows)
      .setScale(0.78)
      .setAlpha(0.55),
    glow: image('glow', depth.shadows).setScale(1.0).setBlendMode(Phaser.BlendModes.ADD),
    body: image('body', depth.fighters).setScale(BODY_SCALE),
    hurt: image('hurt', depth.fighters).setAlpha(0),
    gear: image('gear', depth.fighters + 1).setScale(0.45),
    muzzle: image('flash', depth.sparks).setOrigin(0, 0.5).setBlendMode(Phaser.BlendModes.ADD).setVisible(false),
    name,
    hurtAt: -1000,
    shotAt: -1000,
    shownName: '',
    shownColor: undefined,
  }
}
