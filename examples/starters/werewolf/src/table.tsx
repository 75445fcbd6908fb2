/** One room: the waiting room or the running game, and the chat below it. */
import { useEffect, useState } from 'react'
import type { LobbyPlace } from 'tickmesh'
import { type ShareResult, shareLink } from 'tickmesh/client'
import { useConfirmLeave, useRoom, useRoomState, useStatusLine } from 'tickmesh/react'
import { Chat } from './chat.tsx'
import { game } from './game.ts'
import { People, WaitingRoom } from './people.tsx'
import { Phase } from './phase.tsx'
import { Skyline } from './pictures.tsx'
import { sounds } from './sounds.ts'
import { ownMember, type Room } from './view.ts'

interface TableProps {
  readonly place: LobbyPlace
  readonly name: string
  readonly onLeave: () => void
}

export function Table({ place, name, onLeave }: TableProps) {
  const joined = useRoom(game, place, { options: { name } })
  const { room } = joined
  const phase = useRoomState(room, (state) => state.phase) ?? 'waiting'
  // Says when the client reconnects or was kicked. Loads a new version between two games.
  useStatusLine(joined, { reloadWhen: (room) => room.state.phase === 'waiting' })
  const isAlive = useRoomState(room, (state) => room && ownMember(state, room)?.isAlive) === true
  useConfirmLeave(room, phase !== 'waiting' && isAlive, { question: 'Leave the game? A bot takes over your role.' })
  useEffect(() => {
    if (phase !== 'waiting') sounds[phase]()
  }, [phase])
  return (
    <main className={`table ${phase}`}>
      <nav>
        <button type="button" className="link" onClick={onLeave}>
          Leave
        </button>
        <span>
          Room <b className="code">{place.room}</b>
        </span>
        <Invite />
      </nav>
      {room && <Seat room={room} isWaiting={phase === 'waiting'} />}
      {joined.state === 'closed' && (
        <div className="outside">
          <header className="sky">
            <Skyline />
          </header>
          <div className="action">
            <button type="button" className="quiet" onClick={onLeave}>
              Back to the start
            </button>
          </div>
        </div>
      )}
    </main>
  )
}

function Seat({ room, isWaiting }: { readonly room: Room; readonly isWaiting: boolean }) {
  // Players often sit side by side.
  const [showsSecrets, setShowsSecrets] = useState(true)
  const turn = useRoomState(room, (state) => state.turn)
  return (
    <>
      {isWaiting ? (
        <WaitingRoom room={room} />
      ) : (
        <Phase key={turn} room={room} showsSecrets={showsSecrets} onShowSecrets={setShowsSecrets}>
          <details>
            <summary>Everybody in this room</summary>
            <People room={room} isWaiting={false} />
          </details>
        </Phase>
      )}
      <Chat room={room} showsSecrets={showsSecrets} />
    </>
  )
}

function Invite() {
  const [result, setResult] = useState<ShareResult>()
  if (result === 'refused') return <input aria-label="Link for friends" readOnly value={location.href} />
  return (
    <button type="button" className="link" onClick={() => shareLink(location.href).then(setResult)}>
      {result === 'copied' ? 'Link copied' : 'Invite'}
    </button>
  )
}
