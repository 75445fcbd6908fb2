/** Node saves its compile cache when a process exits, but Vitest kills its workers. */
import nodeModule from 'node:module'
import { afterAll } from 'vitest'

// The Node of node-for-uws.ts has no such cache.
afterAll(() => nodeModule.flushCompileCache?.())
