/** The last release, with the games of this folder that it shall run. */
import { copyFileSync, mkdirSync, rmSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { afterAll, beforeAll } from 'vitest'
import { LAST_RELEASE, unpackRelease } from '../cluster/last-release/release-sources.ts'

export const [LAST, THIS] = ['the last release', 'this code'] as const
/** The checkout of each. */
export const roots = { [LAST]: '', [THIS]: resolve(import.meta.dirname, '../..') }

export function useLastRelease(...files: string[]): void {
  beforeAll(() => {
    roots[LAST] = unpackRelease(LAST_RELEASE, 'package.json', 'test/package.json')
    mkdirSync(`${roots[LAST]}/test/restart`, { recursive: true })
    for (const file of files) copyFileSync(`${roots[THIS]}/${file}`, `${roots[LAST]}/${file}`)
  })
  afterAll(() => rmSync(dirname(roots[LAST]), { recursive: true }))
}
