/** The releases of a game, each with one mistake. */
import { cpSync, readFileSync } from 'node:fs'
import { SampleProject } from '../cli/sample-project.ts'

export class Builds {
  readonly #source: URL
  readonly #built = new Map<string, Promise<SampleProject>>()

  /** The game in `source` names its mistake in the first string `'none'`. */
  constructor(source: URL) {
    this.#source = source
  }

  /** Copies the release with this mistake into a project. Each is built once. */
  async install(mistake: string, { folder }: SampleProject): Promise<void> {
    const built = await this.#built.getOrInsertComputed(mistake, () => this.#build(mistake))
    for (const path of ['dist', 'src/server.ts'])
      cpSync(`${built.folder}/${path}`, `${folder}/${path}`, { recursive: true })
  }

  async remove(): Promise<void> {
    for (const project of await Promise.all(this.#built.values())) await project.remove()
  }

  async #build(mistake: string): Promise<SampleProject> {
    const project = SampleProject.light(undefined, ['pg'])
    project.write({ 'src/server.ts': readFileSync(this.#source, 'utf8').replace("'none'", `'${mistake}'`) })
    const build = project.run('build')
    if ((await build.exited) === 0) return project
    await project.remove()
    throw new Error(`The release "${mistake}" does not build:\n${build.text()}`)
  }
}
