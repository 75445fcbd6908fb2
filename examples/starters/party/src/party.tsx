/** One room: the meadow, and beside it who is there, the ready button and the chat. */
import { useEffect, useRef, useState } from 'react'
import type { LobbyPlace } from 'tickmesh'
import { type RoomOf, type ShareResult, shareLink } from 'tickmesh/client'
import { controls } from 'tickmesh/controls'
import {
  useAttributes,
  useConfirmLeave,
  usePlayers,
  useRoom,
  useStatusLine,
  useTextInput,
  useView,
} from 'tickmesh/react'
import { AnimalFace } from './animal-face.tsx'
import { game, PLAY } from './game.ts'
import { Meadow } from './meadow.tsx'
import { sounds } from './sounds.ts'

type Room = RoomOf<typeof game>

const still = { x: 0, y: 0 }

interface PartyProps {
  readonly place: LobbyPlace
  readonly name: string
  readonly onLeave: () => void
}

export function Party({ place, name, onLeave }: PartyProps) {
  const hands = useRef<ReturnType<typeof controls<'dash'>>>(undefined)
  const joined = useRoom(game, place, {
    options: { name },
    sample: () => ({ move: hands.current?.move ?? still }),
  })
  const { room } = joined
  const round = useView(room, undefined, ({ stage }) => [...stage][0]?.round)
  const left = useView(room, 0, ({ stage }) => Math.ceil([...stage][0]?.left ?? 0))
  const isOut = useView(room, false, (view, { own }) => view.animal.ownedBy(own)?.isOut === true)
  const isPlaying = round === 'coins' || round === 'bomb' || round === 'ice'
  // Says when the page reconnects and when the room is full. Loads a new version between two games.
  useStatusLine(joined, { reloadWhen: () => !isPlaying && round !== 'podium' })
  useConfirmLeave(room, isPlaying, { question: 'Leave the match? You lose your points.' })

  useEffect(() => {
    if (room === undefined) return
    // Between the rounds, the stick would cover the chat.
    const touch = isPlaying ? 'button' : 'none'
    const mine = controls({ stick: isPlaying, buttons: { dash: { keys: ['Space'], label: 'Dash', touch } } })
    mine.onPress('dash', () => room.press('dash'))
    hands.current = mine
    return () => {
      hands.current = undefined
      mine.close()
    }
  }, [room, isPlaying])
  useEffect(() => {
    if (round === 'podium') sounds.podium()
    else if (isPlaying) sounds.round()
  }, [round, isPlaying])

  if (room === undefined || round === undefined) {
    return (
      <main className="hall">
        <OtherRooms onLeave={onLeave} />
      </main>
    )
  }
  return (
    <main className={`party ${isPlaying ? 'playing' : ''}`}>
      <Meadow room={room} round={round} />
      <Headline round={round} left={left} />
      {isOut && <p className="headline watching">You play in the next match</p>}
      {joined.isNewPlayer && <p className="headline briefly">You lost your seat, and start again</p>}
      {round === 'podium' && <Podium room={room} />}
      <Panel room={room} isWaiting={round === 'waiting'} onLeave={onLeave} />
    </main>
  )
}

function OtherRooms({ onLeave }: Pick<PartyProps, 'onLeave'>) {
  return (
    <button type="button" className="link" onClick={onLeave}>
      Other rooms
    </button>
  )
}

const ROUNDS = {
  waiting: ['', ''],
  coins: ['Grab the coins!', 'A point for each'],
  bomb: ['Get rid of the bomb!', 'Touch somebody to pass it on'],
  ice: ['Stay on the ice!', 'Dash to push others off'],
  podium: ['', ''],
} as const

function Headline({ round, left }: { readonly round: keyof typeof ROUNDS; readonly left: number }) {
  const [title, hint] = ROUNDS[round]
  if (title === '') return null
  const toGo = left - PLAY
  if (toGo <= 0) return <p className={`clock ${left <= 5 ? 'hurry' : ''}`}>{left}</p>
  return (
    <div className="headline" key={round}>
      <h2>{title}</h2>
      <p>{hint}</p>
    </div>
  )
}

interface PanelProps extends Pick<PartyProps, 'onLeave'> {
  readonly room: Room
  readonly isWaiting: boolean
}

function Panel({ room, isWaiting, onLeave }: PanelProps) {
  const players = usePlayers(room)
  const { chat } = useAttributes(room)
  const own = players.find(({ seat }) => seat === room.seat)?.attributes
  const shown = isWaiting ? players : [...players].sort((a, b) => b.attributes.points - a.attributes.points)
  const line = useTextInput((text) => room.send('say', { text }))
  return (
    <aside className="panel">
      <ol className="players">
        {shown.map(({ id, seat, connected, attributes: { name, isReady, isBot, points, wins } }) => (
          <li key={id} className={seat === room.seat ? 'player own' : 'player'}>
            <AnimalFace seat={seat} />
            <span>{name}</span>
            {isWaiting && wins > 0 && <small>{`★${wins}`}</small>}
            <b>{isWaiting ? (isBot ? 'bot' : !connected ? 'away' : isReady ? 'ready' : '…') : points}</b>
            {isWaiting && own?.isHost && seat !== room.seat && !isBot && (
              <button type="button" className="link" onClick={() => room.send('kick', { id })}>
                kick
              </button>
            )}
          </li>
        ))}
      </ol>
      {isWaiting && (
        <>
          <div className="row">
            <button type="button" onClick={() => room.send('ready', { on: own?.isReady !== true })}>
              {own?.isReady ? 'Waiting …' : 'I am ready!'}
            </button>
            <Invite />
          </div>
          {own?.isHost && own.isReady && (
            <div className="row">
              <button type="button" className="quiet" onClick={() => room.send('start', {})}>
                Start now
              </button>
            </div>
          )}
          <div className="chat">
            {[...chat].reverse().map(({ id, from, text }) => (
              <p key={id}>
                <b>{from}</b> {text}
              </p>
            ))}
          </div>
          <input
            {...line.props}
            aria-label="Chat"
            placeholder="Say something"
            maxLength={80}
            autoComplete="off"
            enterKeyHint="send"
          />
          <OtherRooms onLeave={onLeave} />
        </>
      )}
    </aside>
  )
}

function Invite() {
  const [result, setResult] = useState<ShareResult>()
  if (result === 'refused') return <input aria-label="Link for friends" readOnly value={location.href} />
  return (
    <button type="button" className="quiet" onClick={() => shareLink(location.href).then(setResult)}>
      {result === 'copied' ? 'Link copied' : 'Invite'}
    </button>
  )
}

function Podium({ room }: { readonly room: Room }) {
  const { podium } = useAttributes(room)
  return (
    <div className="winners">
      {podium.map(({ seat, name, points, place }) => (
        <div key={seat} className={`place${place}`}>
          <AnimalFace seat={seat} />
          <span>{name}</span>
          <b>{points}</b>
        </div>
      ))}
    </div>
  )
}
