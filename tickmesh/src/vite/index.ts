/** `tickmesh/vite`: the Vite plugin that runs the game's server beside the dev server. */
export { type PluginOptions, tickmesh } from './plugin.ts'
