/** The game's pictures, as SVG. */
import type { Member } from './view.ts'

const COATS = ['#c8553d', '#3d8a8f', '#d9a02b', '#6a8f3d', '#4f6fc2', '#b0508a', '#8a6a4a']
const SKINS = ['#f6d0b1', '#e0a97e', '#b87a50', '#8a5636']
const HAIRS = ['#2e2230', '#7a4424', '#d8b058', '#b5482a', '#cfcbd6']
const CUTS = [
  'M29 46C25 18 75 18 71 46 66 36 56 34 50 33 44 34 34 36 29 46',
  'M27 66C16 10 84 10 73 66L68 44C58 42 48 38 44 33 40 39 35 43 32 45Z',
  'M29 44C24 30 34 22 40 24 44 16 58 16 62 24 72 22 76 34 71 44 64 33 38 33 29 44',
]

/** A name always gets the same face. */
export function Portrait({ name, role }: { readonly name: string; readonly role?: Member['role'] }) {
  const hash = [...name].reduce((sum, letter) => ((sum + (letter.codePointAt(0) ?? 0)) * 48_271) % 999_983, 0)
  const any = (options: readonly string[]) => options[hash % options.length]
  if (role === 'wolf') {
    return (
      <svg className="portrait" viewBox="0 0 100 100" aria-hidden="true">
        <rect width="100" height="100" fill="#8f1f35" />
        <path d="M14 100 28 66h44l14 34" fill="#2f3047" />
        <path d="M24 12 42 30h16l18-18 3 34 7 12-24 16-12 12-12-12-24-16 7-12Z" fill="#565a78" />
        <path d="m28 23 8 9-8 7m44-16-8 9 8 7" fill="#2f3047" />
        <path d="m50 50 12 22-12 14-12-14Z" fill="#d9dbea" />
        <path d="m29 46 15 5-9 5m36-10-15 5 9 5" fill="#ffd24a" />
        <path d="M43 70h14l-7 8Z" fill="#14162e" />
      </svg>
    )
  }
  const isSeer = role === 'seer'
  return (
    <svg className="portrait" viewBox="0 0 100 100" aria-hidden="true">
      <rect width="100" height="100" fill={isSeer ? '#c9b6ff' : '#ece3cf'} />
      <ellipse cx="50" cy="104" rx="38" ry="32" fill={isSeer ? '#5b3bb0' : any(COATS)} />
      {isSeer && <path d="M50 6C76 22 84 56 76 84H24C16 56 24 22 50 6" fill="#5b3bb0" />}
      <ellipse cx="50" cy="51" rx="21" ry="24" fill={any(SKINS)} />
      {isSeer ? <path d="m50 28 5 7-5 7-5-7Z" fill="#ffd24a" /> : <path d={any(CUTS)} fill={any(HAIRS)} />}
      <path d="M42 51v2m16-2v2" stroke="#2e2230" strokeWidth="5" strokeLinecap="round" />
      <path d="M44 63q6 4 12 0" fill="none" stroke="#2e2230" strokeWidth="2.5" strokeLinecap="round" />
    </svg>
  )
}

/** The style sheet colours it for night and day. */
export function Skyline() {
  return (
    <svg className="skyline" viewBox="0 0 390 110" preserveAspectRatio="xMaxYMax slice" aria-hidden="true">
      <circle className="orb" cx="338" cy="38" r="34" opacity="0.14" />
      <circle className="orb" cx="338" cy="38" r="22" />
      <path className="stars" d="M190 14h.1M232 34h.1M268 12h.1M292 52h.1M378 10h.1M150 26h.1" />
      <path className="hills" d="M0 96Q90 82 190 94T390 70V110H0Z" />
      <path
        className="roofs"
        d="M0 110v-5h214l8-22 8 22h8V90l13-11 13 11v15h6V82l7-24 7 24v8h18l7 8v7h8V88l15-12 15 12v17h8l9-30 8 24 8-36 10 42v5Z"
      />
      <path className="windows" d="M248 92h6v7h-6zM275 82h4v8h-4zM324 90h5v6h-5zM335 90h5v6h-5z" />
    </svg>
  )
}
