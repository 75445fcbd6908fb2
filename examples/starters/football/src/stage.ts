/** Draws the match with Phaser. */
import Phaser from 'phaser'
import { hasFastWebGl } from 'tickmesh/canvas'
import { type EntityOf, entityObjects, type FrameInfo, type RoomOf } from 'tickmesh/client'
import { playInScene } from 'tickmesh/phaser'
import type { game } from './game.ts'
import { CONFETTI, drawPitch, paintTextures } from './pictures.ts'
import { pitch, radius } from './pitch.ts'

type Player = EntityOf<typeof game, 'player'>
type Ball = EntityOf<typeof game, 'ball'>

/** How much one sees beyond the lines. */
const MARGIN = { ends: pitch.net + 15, sides: 40 }

export function startStage(): Promise<Stage> {
  return new Promise((resolve) => {
    new Phaser.Game({
      // Without a GPU, Phaser's canvas renderer is much faster than WebGL.
      type: hasFastWebGl() ? Phaser.AUTO : Phaser.CANVAS,
      backgroundColor: 0x166534,
      // The stage sets the right size as soon as it exists.
      scale: { mode: Phaser.Scale.NONE, width: 1, height: 1 },
      audio: { noAudio: true },
      input: { keyboard: false, mouse: false, touch: false },
      banner: false,
      scene: {
        create(this: Phaser.Scene) {
          resolve(new Stage(this))
        },
      },
    })
  })
}

export class Stage {
  readonly #scene: Phaser.Scene
  readonly #confetti: Phaser.GameObjects.Particles.ParticleEmitter[]
  /** On upright screens the pitch is turned to the left, so that it fills them. */
  #turn = 0
  #room: RoomOf<typeof game> | undefined

  constructor(scene: Phaser.Scene) {
    this.#scene = scene
    paintTextures(scene)
    drawPitch(scene.add.graphics())
    this.#confetti = CONFETTI.map((color) =>
      scene.add.particles(0, 0, `paper-${color}`, {
        emitting: false,
        speed: { min: 50, max: 500 },
        rotate: { start: 0, end: 720 },
        alpha: { start: 1, end: 0 },
        lifespan: 2500,
      }),
    )
    for (const emitter of this.#confetti) emitter.setDepth(3)
    this.#fit()
    window.addEventListener('resize', () => this.#fit())
  }

  /** Turns a direction on the screen into one on the pitch. */
  toPitch({ x, y }: { readonly x: number; readonly y: number }) {
    return this.#turn === 0 ? { x, y } : { x: -y, y: x }
  }

  play(room: RoomOf<typeof game>): void {
    this.#room = room
    playInScene(this.#scene, room, (room) => {
      room.onFrame((view, frame) => {
        this.#players.show(view.player, frame)
        this.#balls.show(view.ball, frame)
      })
    })
  }

  celebrate(x: number, y: number): void {
    for (const emitter of this.#confetti) emitter.explode(38, x, y)
    this.#scene.cameras.main.shake(250, 0.006)
  }

  readonly #players = entityObjects({
    create: ({ owner, team }: Player, { own }: FrameInfo) => {
      const { add } = this.#scene
      const shadow = add.ellipse(5, 5, 2 * radius.player, 2 * radius.player, 0x000000, 0.3)
      const ring = add.circle(0, 0, radius.player + 5).setStrokeStyle(3, 0xfde047, owner === own ? 1 : 0)
      const body = add.image(0, 0, team).setScale(0.5)
      const eyes = add.image(0, 0, 'eyes').setScale(0.5)
      const name = add.text(0, -radius.player - 8, '', { fontFamily: 'system-ui', fontSize: 15, fontStyle: 'bold' })
      name.setOrigin(0.5, 1).setResolution(3).setShadow(0, 1, '#000a', 3)
      return { body, eyes, ring, name, all: add.container(0, 0, [shadow, ring, body, eyes, name]).setDepth(1) }
    },
    update: ({ all, body, eyes, ring, name }, player) => {
      all.setPosition(player.x, player.y).setRotation(-this.#turn)
      body.setTexture(player.team)
      // Players look where they run.
      const look = new Phaser.Math.Vector2(player.vx, player.vy).rotate(this.#turn).scale(0.025)
      eyes.setPosition(look.x, look.y)
      ring.setScale(1 + 1.5 * player.cooldown)
      const text = this.#room?.players.get(player.owner)?.attributes.name ?? ''
      if (name.text !== text) name.setText(text)
    },
    remove: ({ all }) => all.destroy(),
  })

  readonly #balls = entityObjects({
    create: (_ball: Ball) => {
      const { add } = this.#scene
      const shadow = add.ellipse(0, 0, 2 * radius.ball, 2 * radius.ball, 0x000000, 0.35)
      return { shadow: shadow.setDepth(1), ball: add.image(0, 0, 'ball').setScale(0.5).setDepth(2) }
    },
    update: ({ shadow, ball }, { x, y, vx, vy }) => {
      shadow.setPosition(x + (this.#turn === 0 ? 5 : -5), y + 5)
      ball.setPosition(x, y).setRotation(ball.rotation + (vx + vy) / 2000)
    },
    remove({ shadow, ball }) {
      shadow.destroy()
      ball.destroy()
    },
  })

  #fit(): void {
    const { scale, cameras } = this.#scene
    const ratio = window.devicePixelRatio
    const [width, height] = [window.innerWidth * ratio, window.innerHeight * ratio]
    scale.resize(width, height).setZoom(1 / ratio)
    this.#turn = height > width ? -Math.PI / 2 : 0
    const [long, short] = [Math.max(width, height), Math.min(width, height)]
    const zoom = Math.min(long / (pitch.halfLength + MARGIN.ends), short / (pitch.halfWidth + MARGIN.sides)) / 2
    // On upright screens the controls are below the pitch.
    const x = this.#turn === 0 ? 0 : -50
    cameras.main.setSize(width, height).setZoom(zoom).setRotation(this.#turn).centerOn(x, 0)
  }
}
