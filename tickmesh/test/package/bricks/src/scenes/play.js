import Phaser from 'phaser'
import { entityObjects, watchCells } from 'tickmesh/client'
import { playInScene } from 'tickmesh/phaser'
import { game } from '../game.js'
import { HEIGHT, TILE, TILES, WIDTH } from '../level.js'

const sprites = (create) =>
  entityObjects({
    create,
    update: (sprite, { x, y }) => sprite.setPosition(x, y),
    remove: (sprite) => sprite.destroy(),
  })

export class Play extends Phaser.Scene {
  constructor() {
    super('Play')
  }

  create() {
    const map = this.make.tilemap({ data: TILES, tileWidth: TILE, tileHeight: TILE })
    this.layer = map.createLayer(0, map.addTilesetImage('tiles'))
    const { left, right, up } = this.input.keyboard.createCursorKeys()
    const label = this.add.text(8, 8, '').setScrollFactor(0)
    const camera = this.cameras.main.setBounds(0, 0, WIDTH, HEIGHT)
    const tiles = watchCells({ cell: (x, y, tile) => this.layer.putTileAt(tile, x, y) })
    const coins = sprites(() => this.add.image(0, 0, 'coin').setName('coin'))
    const heroes = sprites(({ owner }, { own }) => {
      const sprite = this.add.sprite(0, 0, 'hero')
      if (owner !== own) return sprite.setName('rival').setAlpha(0.5)
      camera.startFollow(sprite)
      return sprite.setName('hero')
    })

    playInScene(this, game, '/tickmesh', { sample: () => ({ run: right.isDown - left.isDown }) }, (room) => {
      room.onFrame((view, frame) => {
        tiles.show(view.tiles)
        coins.show(view.coin, frame)
        heroes.show(view.hero, frame)
        label.setText(`Coins: ${view.hero.ownedBy(room.seat)?.score ?? 0}`)
      })
      room.onEvent('smash', () => camera.shake(80, 0.005))
      room.onAttributes(() => {
        const { finalScores } = room.attributes
        if (finalScores) this.scene.start('GameOver', { score: finalScores[room.seat] })
      })
      const jump = () => room.press('jump')
      up.on('down', jump)
      return () => up.off('down', jump)
    })
  }
}
