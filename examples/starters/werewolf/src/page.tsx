import { StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { useHall } from 'tickmesh/react'
import { Entrance } from './entrance.tsx'
import { game } from './game.ts'
import { Table } from './table.tsx'

/** A page on another host, such as a portal, is built with VITE_SERVER_URL=wss://game.example.com. */
const SERVER: string = import.meta.env.VITE_SERVER_URL || 'tickmesh'

/** The address names the room: `/#E4MESK`. So an invitation is a link, and a reload keeps the player's seat. */
function Page() {
  const hall = useHall(game, SERVER)
  const { name, place } = hall
  if (name === '' || place === undefined) return <Entrance hall={hall} />
  return <Table key={place.room} place={place} name={name} onLeave={hall.leave} />
}

const root = document.getElementById('root')
if (root) {
  // On iOS, the on-screen keyboard covers the page instead of making it shorter.
  const fit = () => {
    if (visualViewport === null || visualViewport.scale > 1.01) return
    root.style.height = `${visualViewport.height}px`
    root.style.top = `${visualViewport.offsetTop}px`
  }
  visualViewport?.addEventListener('resize', fit)
  visualViewport?.addEventListener('scroll', fit)
  createRoot(root).render(
    <StrictMode>
      <Page />
    </StrictMode>,
  )
}
