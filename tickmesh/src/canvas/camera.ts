/** What part of the world a canvas shows. */

export interface Size {
  readonly width: number
  readonly height: number
}

/** A position in world units. */
export interface Place {
  readonly x: number
  readonly y: number
}

export class Camera {
  /** How much of the world one sees at once. */
  readonly view: Size
  readonly #world: Size
  #centre: Place

  constructor(world: Size, view: Size = world) {
    for (const size of [world, view]) {
      if (size.width > 0 && size.height > 0 && size.width * size.height < Number.POSITIVE_INFINITY) continue
      throw new RangeError(`A canvas cannot show ${size.width} x ${size.height}. Give a width and a height above 0.`)
    }
    this.view = view
    this.#world = world
    this.#centre = { x: world.width / 2, y: world.height / 2 }
  }

  /** The upper left corner of what one sees. */
  get corner(): Place {
    return { x: this.#centre.x - this.view.width / 2, y: this.#centre.y - this.view.height / 2 }
  }

  /** Puts a place in the middle, but does not look beyond the edges of the world. */
  lookAt({ x, y }: Place): void {
    const { view } = this
    const world = this.#world
    this.#centre = { x: within(x, view.width, world.width), y: within(y, view.height, world.height) }
  }
}

function within(centre: number, seen: number, whole: number): number {
  return seen >= whole ? whole / 2 : Math.min(Math.max(centre, seen / 2), whole - seen / 2)
}
