import react from '@vitejs/plugin-react'
import { defineConfig } from 'vite'

export default defineConfig({
  // The built page works under any path, and behind links such as `/room/final`.
  base: './',
  // Shows edited components at once. What is typed or open on the page stays.
  plugins: [react()],
})
