/** Between two games: the last result, who is here, and the ready button. */
import { useState } from 'react'
import { usePlayers, useRoomState } from 'tickmesh/react'
import { MIN_CAST } from './game.ts'
import { Portrait, Skyline } from './pictures.tsx'
import { ownMember, type Room } from './view.ts'

export function WaitingRoom({ room }: { readonly room: Room }) {
  const players = usePlayers(room)
  const { winner, cast, victim, role } = useRoomState(room, (state) => ({
    winner: state.winner,
    cast: state.cast,
    victim: state.cast[state.victim]?.name,
    role: ownMember(state, room)?.role,
  }))
  const { isReady, isHost } = players.find(({ seat }) => seat === room.seat)?.attributes ?? {}
  const unready = players.filter(({ attributes }) => !attributes.isReady)
  const bots = MIN_CAST - players.length
  const verdict = role && ((role === 'wolf') === (winner === 'wolves') ? 'You have won!' : 'You have lost.')
  return (
    <>
      <div className="board">
        <header className={`sky ${winner}`}>
          <Skyline />
          <h1>{{ '': 'The village gathers', village: 'The village wins', wolves: 'The wolves win' }[winner]}</h1>
          <p>{winner ? `${victim} was the last to go. ${verdict ?? ''}` : 'Night falls when everybody is ready.'}</p>
        </header>
        {winner && (
          <ul className="reveal">
            {cast.map(({ name, seat, role, isAlive }) => (
              <li key={`${seat} ${name}`} className={isAlive ? '' : 'dead'}>
                <Portrait name={name} role={role} />
                <span>{name}</span>
                <small className={`${role}`}>{role}</small>
              </li>
            ))}
          </ul>
        )}
        <People room={room} isWaiting />
        {bots > 0 && <p className="hint">{bots === 1 ? 'A bot fills' : `${bots} bots fill`} the empty places.</p>}
      </div>
      <div className="action">
        <button type="button" className={isReady ? 'quiet' : ''} onClick={() => room.send('ready', { on: !isReady })}>
          {isReady ? 'Waiting for the others …' : winner ? 'Play again' : 'I am ready'}
        </button>
        {isHost && isReady && unready.length > 0 && (
          <button type="button" className="link" onClick={() => room.send('start', {})}>
            Start without {unready.length === 1 ? unready[0]?.attributes.name : 'the others'}
          </button>
        )}
      </div>
    </>
  )
}

export function People({ room, isWaiting }: { readonly room: Room; readonly isWaiting: boolean }) {
  const players = usePlayers(room)
  const [toKick, setToKick] = useState<string>()
  const isHost = players.some(({ seat, attributes }) => seat === room.seat && attributes.isHost)
  return (
    <ul className="people">
      {players.map(({ id, seat, connected, attributes }) => (
        <li key={id}>
          <Portrait name={attributes.name} />
          <span>{attributes.name}</span>
          {seat === room.seat && <small>you</small>}
          {attributes.isHost && <small>host</small>}
          <b className={attributes.isReady ? 'ready' : ''}>
            {!connected ? 'away' : attributes.isReady ? 'ready' : isWaiting && 'not ready'}
          </b>
          {isHost && seat !== room.seat && (
            <button
              type="button"
              className="link"
              aria-label={`Kick ${attributes.name}`}
              onClick={() => (toKick === id ? room.send('kick', { id }) : setToKick(id))}
              onBlur={() => setToKick(undefined)}
            >
              {toKick === id ? 'Sure?' : 'Kick'}
            </button>
          )}
        </li>
      ))}
    </ul>
  )
}
