import { tickmesh } from 'tickmesh/vite'
import { defineConfig } from 'vite'

export default defineConfig({ plugins: [tickmesh()], resolve: { conditions: ['module', 'browser'] } })
