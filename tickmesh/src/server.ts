/** `tickmesh/server`: serve a game with Node. */
export * from '@tickmesh/server'
export type { ServedGame } from './bots/games-with-bots.ts'
export { serve } from './bots/serve.ts'
export { type ServeBuildOptions, serveBuild } from './project/serve-build.ts'
export { type PageOptions, pageHeaders } from './static-page/page-headers.ts'
export { servePage } from './static-page/static-files.ts'
