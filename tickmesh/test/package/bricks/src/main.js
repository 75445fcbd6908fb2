import Phaser from 'phaser'
import { hasFastWebGl } from 'tickmesh/canvas'
import { HEIGHT } from './level.js'
import { GameOver } from './scenes/game-over.js'
import { Play } from './scenes/play.js'
import { Title } from './scenes/title.js'

window.phaser = new Phaser.Game({
  type: hasFastWebGl() ? Phaser.AUTO : Phaser.CANVAS,
  width: 480,
  height: HEIGHT,
  backgroundColor: 0x1c3044,
  scene: [Title, Play, GameOver],
})
