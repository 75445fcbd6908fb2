/** The connection between a test player and the server, which a test can cut and mend. */
import type { RedialOptions } from '@tickmesh/client'
import type { Link } from '@tickmesh/shared/internal'
import type { Path } from './lab.ts'

export class InterruptibleConnection {
  readonly path: Path
  #link: Link | undefined
  #isCut = false
  readonly #dials = new Set<() => void>()

  constructor(path: Path) {
    this.path = path
  }

  readonly tapClient = (link: Link): Link => {
    this.#link = link
    return link
  }

  /** While the connection is cut, attempts to connect get no answer. They succeed at once when it is mended. */
  readonly redials = ({ signal }: RedialOptions): Path | Promise<Path> => {
    if (!this.#isCut) return this.path
    return new Promise((resolve) => {
      const answer = () => resolve(this.path)
      this.#dials.add(answer)
      signal.addEventListener('abort', () => this.#dials.delete(answer), { once: true })
    })
  }

  cut(): void {
    this.#isCut = true
    this.#link?.close({ code: 'CONNECTION_LOST', message: 'the test cut the connection.' })
  }

  mend(): void {
    this.#isCut = false
    for (const answer of this.#dials) answer()
    this.#dials.clear()
  }
}
