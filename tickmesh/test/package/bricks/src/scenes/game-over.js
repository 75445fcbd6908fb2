import Phaser from 'phaser'

export class GameOver extends Phaser.Scene {
  constructor() {
    super('GameOver')
  }

  create({ score }) {
    this.add.text(240, 140, `Game over: ${score} coins`).setOrigin(0.5)
    this.input.keyboard.once('keydown-ENTER', () => this.scene.start('Play'))
  }
}
