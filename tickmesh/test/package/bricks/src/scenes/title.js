import Phaser from 'phaser'
import { BRICK, GROUND, LEDGE, TILE } from '../level.js'

export class Title extends Phaser.Scene {
  constructor() {
    super('Title')
  }

  create() {
    const pen = this.make.graphics()
    pen.fillStyle(0x4f8a5b).fillRect(GROUND * TILE, 0, TILE, TILE)
    pen.fillStyle(0xb5533c).fillRect(BRICK * TILE + 1, 1, TILE - 2, TILE - 2)
    pen.fillStyle(0xc8a165).fillRect(LEDGE * TILE, 0, TILE, 8)
    pen.generateTexture('tiles', 3 * TILE, TILE)
    pen.clear().fillStyle(0xffffff).fillRect(0, 0, 24, 30).generateTexture('hero', 24, 30)
    pen.clear().fillStyle(0xffd700).fillCircle(8, 8, 8).generateTexture('coin', 16, 16)
    this.add.text(240, 140, 'Bricks: press Enter').setOrigin(0.5)
    this.input.keyboard.once('keydown-ENTER', () => this.scene.start('Play'))
  }
}
