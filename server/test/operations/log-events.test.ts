import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { docsFiles } from '../../../docs/.vitepress/files.ts'
import { CLUSTER_EVENTS } from '../../src/core/cluster-events.ts'

const docs = fileURLToPath(new URL('../../../docs/', import.meta.url))

it('the docs name events of the cluster as the log does', () => {
  const known = new Set(Object.keys(CLUSTER_EVENTS).map((event) => `cluster-${event}`))
  const named = docsFiles(/\.md$/).flatMap(
    (file) => readFileSync(docs + file, 'utf8').match(/(?<=`)cluster-[a-z-]+(?=`)/g) ?? [],
  )
  expect(named.length).toBeGreaterThan(5)
  expect(named.filter((event) => !known.has(event))).toEqual([])
})
