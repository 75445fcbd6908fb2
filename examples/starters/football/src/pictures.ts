/** The pictures of the game, drawn from shapes instead of files. */
import type Phaser from 'phaser'
import { pitch, radius } from './pitch.ts'

const WHITE = 0xffffff
const TEAMS = { blue: 0x3b82f6, red: 0xef4444 }
export const CONFETTI = [0xfacc15, WHITE, 0x4ade80, 0xf472b6]

/** Twice as large as they are shown, so that they stay sharp. */
export function paintTextures(scene: Phaser.Scene): void {
  const paint = (name: string, size: number, draw: (pen: Phaser.GameObjects.Graphics) => void) => {
    const pen = scene.make.graphics({}, false)
    draw(pen)
    pen.generateTexture(name, size, size).destroy()
  }
  const player = 2 * radius.player
  // Each colour has its own picture, because Phaser's canvas renderer ignores tints.
  for (const [team, color] of Object.entries(TEAMS)) {
    paint(team, 2 * player, (pen) => {
      pen.fillStyle(color).fillCircle(player, player, player)
      pen.fillStyle(0x000000, 0.4).fillCircle(player, player, player)
      pen.fillStyle(color, 0.67).fillCircle(player, player, player - 5)
      pen.fillStyle(color).fillCircle(player - 3, player - 5, player - 12)
    })
  }
  paint('eyes', 2 * player, (pen) => {
    for (const x of [player - 12, player + 12]) {
      pen.fillStyle(WHITE).fillCircle(x, player, 9)
      pen.fillStyle(0x111827).fillCircle(x, player, 5)
    }
  })
  const ball = 2 * radius.ball
  paint('ball', 2 * ball, (pen) => {
    pen.fillStyle(0x9ca3af).fillCircle(ball, ball, ball)
    pen.fillStyle(WHITE).fillCircle(ball, ball, ball - 2)
    pen.fillStyle(0x1f2937).fillCircle(ball, ball, ball / 3)
    for (let i = 0; i < 5; i++) {
      const angle = (i * 2 * Math.PI) / 5
      pen.fillCircle(ball + 0.8 * ball * Math.cos(angle), ball + 0.8 * ball * Math.sin(angle), ball / 5)
    }
  })
  for (const color of CONFETTI) paint(`paper-${color}`, 10, (pen) => pen.fillStyle(color).fillRect(0, 2, 10, 6))
}

export function drawPitch(pen: Phaser.GameObjects.Graphics): void {
  const { halfLength, halfWidth, halfGoal, corner, net } = pitch
  const stripe = halfLength / 6
  for (let i = -12; i < 12; i++) {
    pen.fillStyle(i % 2 === 0 ? 0x16803c : 0x15763a).fillRect(i * stripe, -2 * halfWidth, stripe, 4 * halfWidth)
  }
  pen.lineStyle(4, WHITE, 0.85)
  pen.strokeRoundedRect(-halfLength, -halfWidth, 2 * halfLength, 2 * halfWidth, corner)
  pen.lineBetween(0, -halfWidth, 0, halfWidth)
  pen.strokeCircle(0, 0, 80)
  pen.fillStyle(WHITE, 0.85).fillCircle(0, 0, 6)
  for (const end of [-1, 1]) {
    const line = end * halfLength
    const box = (depth: number, half: number) =>
      pen.strokeRect(Math.min(line, line - end * depth), -half, depth, 2 * half)
    box(130, halfGoal + 70)
    box(50, halfGoal + 25)
    pen.fillStyle(0x000000, 0.25).fillRect(Math.min(line, line + end * net), -halfGoal, net, 2 * halfGoal)
    pen.lineStyle(1, WHITE, 0.4)
    for (let x = 0; x <= net; x += 10) pen.lineBetween(line + end * x, -halfGoal, line + end * x, halfGoal)
    for (let y = -halfGoal; y <= halfGoal; y += 10) pen.lineBetween(line, y, line + end * net, y)
    pen.lineStyle(4, WHITE, 0.85)
    for (const side of [-halfGoal, halfGoal]) pen.fillStyle(WHITE).fillCircle(line, side, radius.post)
  }
}
