/** `tickmesh/vite`: the Vite plugin that runs the game server inside the dev server. */
export { tickmesh } from './plain-vite.ts'
