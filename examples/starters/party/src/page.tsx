import { StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { useHall } from 'tickmesh/react'
import { game } from './game.ts'
import { Entrance, SERVER } from './hall.tsx'
import { Party } from './party.tsx'

/** The address names the room: `/#E4MESK`. So an invitation is a link, and the Back button leaves. */
function Page() {
  const hall = useHall(game, SERVER)
  const { name, place } = hall
  if (name === '' || place === undefined) return <Entrance hall={hall} />
  return <Party key={place.room} place={place} name={name} onLeave={hall.leave} />
}

const root = document.getElementById('root')
if (root) {
  createRoot(root).render(
    <StrictMode>
      <Page />
    </StrictMode>,
  )
}
