import Phaser from 'phaser'
import { controls } from 'tickmesh/controls'
import { playInScene } from 'tickmesh/phaser'
import { game } from './game'
import { show } from './show'

const { move } = controls()

class Sea extends Phaser.Scene {
  create(): void {
    const boat = this.add.rectangle(0, 0, 10, 10, 0xffffff)
    playInScene(this, game, '/tickmesh', { sample: () => ({ move }) }, (room) =>
      show(room, (x, y) => boat.setPosition(x / 4, y / 4)),
    )
  }
}

new Phaser.Game({ type: Phaser.CANVAS, width: 250, height: 250, scene: new Sea('sea') })
