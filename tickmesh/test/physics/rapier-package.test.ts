import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { starters } from '../../src/cli/starters.ts'
import { RAPIER_PACKAGES, startRapier } from '../../src/physics/rapier-package.ts'

const read = (file: string | URL) => readFileSync(file, 'utf8')

it('the errors ask for the versions of Rapier that the package and the starters ask for', () => {
  const { peerDependencies } = JSON.parse(read(new URL('../../package.json', import.meta.url)))
  for (const [dimensions, { name, version }] of Object.entries(RAPIER_PACKAGES)) {
    expect(peerDependencies[name]).toBe(version)
    for (const { folder } of starters()) {
      const files = readdirSync(`${folder}/src`).filter((file) => file.endsWith('.ts'))
      const hasBodies = files.some((file) => read(`${folder}/src/${file}`).includes(`tickmesh/physics${dimensions}d`))
      expect(JSON.parse(read(`${folder}/package.json`)).dependencies[name]).toBe(hasBodies ? version : undefined)
    }
  }
})

it('a missing Rapier is explained, and a failed download is not called missing', async () => {
  const missing = Object.assign(new Error('Cannot find package'), { code: 'ERR_MODULE_NOT_FOUND' })
  await expect(startRapier(3, Promise.reject(missing))).rejects.toThrow(
    `npm install --save-exact ${RAPIER_PACKAGES[3].name}@${RAPIER_PACKAGES[3].version}`,
  )
  await expect(startRapier(3, Promise.reject(new TypeError('Failed to fetch')))).rejects.toThrow('Failed to fetch')
})
