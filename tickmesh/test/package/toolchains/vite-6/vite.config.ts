import { defineConfig } from 'vite'

export default defineConfig({
  base: './',
  build: { assetsInlineLimit: 0, rollupOptions: { output: { entryFileNames: 'assets/js/[name]-[hash].js' } } },
  optimizeDeps: { include: ['tickmesh', 'tickmesh/client'], esbuildOptions: { target: 'es2022' } },
})
