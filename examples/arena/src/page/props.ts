/** Draws pickups, and rockets with their trails. */
import { type EntityObjects, entityObjects } from '@tickmesh/client'
import Phaser from 'phaser'
import type { PickupView, RocketView } from '../arena-room.ts'
import { depth } from './depth.ts'
import type { Effects } from './effects.ts'
import { palette } from './palette.ts'
import { tinted } from './textures.ts'

interface Sprites {
  readonly icon: Phaser.GameObjects.Image
  readonly glow: Phaser.GameObjects.Image
}

function addSprites(scene: Phaser.Scene, texture: string, color: number, at: number): Sprites {
  return {
    icon: scene.add.image(0, 0, texture).setDepth(at + 1),
    glow: scene.add
      .image(0, 0, tinted(scene, 'glow', color))
      .setBlendMode(Phaser.BlendModes.ADD)
      .setDepth(at),
  }
}

function remove({ icon, glow }: Sprites): void {
  icon.destroy()
  glow.destroy()
}

export function rocketSprites(scene: Phaser.Scene, effects: Effects): EntityObjects<RocketView, Sprites> {
  return entityObjects({
    create: () => addSprites(scene, 'rocket', palette.fire, depth.rockets),
    update({ icon, glow }, { x, y, vx, vy }, { nowMs }) {
      const heading = Math.atan2(vy, vx)
      const tailX = x - Math.cos(heading) * 15
      const tailY = y - Math.sin(heading) * 15
      icon.setPosition(x, y).setRotation(heading).setScale(0.55)
      glow
        .setPosition(tailX, tailY)
        .setScale(0.5 + 0.08 * Math.sin(nowMs / 25))
        .setAlpha(0.85)
      effects.trail(tailX, tailY)
    },
    remove,
  })
}

export function pickupSprites(scene: Phaser.Scene): EntityObjects<PickupView, Sprites> {
  return entityObjects({
    create: () => addSprites(scene, 'medkit', palette.heal, depth.pickups),
    update({ icon, glow }, { id, x, y, ready }, { nowMs }) {
      const beat = Math.sin(nowMs / 420 + id)
      icon
        .setPosition(x, y + beat * 2)
        .setScale(0.46 + 0.015 * beat)
        .setAlpha(ready ? 1 : 0.12)
      glow
        .setPosition(x, y)
        .setScale(0.75 + 0.08 * beat)
        .setAlpha(ready ? 0.4 : 0)
    },
    remove,
  })
}
