/** `@tickmesh/server/memory-edits`: edits of characters for tests. Tests can run in a browser, so this needs nothing of Node. */
export type { CharacterChange } from '../features/deliveries/admin-character-edits.ts'
export { operatorsInMemory } from '../store/memory-admin-operations.ts'
export { characterEdits, type EditOptions, type EditResult } from './character-edits.ts'
