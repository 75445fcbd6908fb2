/**
 * Stops the build of a game with bodies that has no Rapier, or another version of it. Vite would build it without a
 * word, because Rapier is an optional peer of Tickmesh, and the page would fail for its players.
 */
import type { Plugin } from 'vite'
import { checkRapier, RAPIER_PACKAGES } from '../physics/rapier-package.ts'
import { installedVersion } from '../project/installed-rapier.ts'

const ENGINE_FILE = /\/physics\/rapier([23])d\.[jt]s$/

/** The hook for the Vite plugin. In development, the game's server loads Rapier and reports the same error. */
export const requireRapier: Pick<Plugin, 'moduleParsed'> = {
  moduleParsed({ id, code }) {
    const dimensions = ENGINE_FILE.exec(id)?.[1]
    if (dimensions === undefined || !code?.includes('startRapier')) return
    const engine = dimensions === '2' ? 2 : 3
    checkRapier(engine, installedVersion(RAPIER_PACKAGES[engine].name, id))
  },
}
