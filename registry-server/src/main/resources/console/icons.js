// Line icons on a grid of 24 by 24. They stand beside a text or a label, so screen readers skip them.
import {html} from './lit.js';

const RING = 'M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0';
const PATHS = {
  now: 'M3 12h4l3-7 4 14 3-7h4',
  services: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
  address: 'M4 4h16v7H4zM4 13h16v7H4zM8 7.5h.1M8 16.5h.1',
  consumers: 'M3 9h5v6H3zM16 4h5v5h-5zM16 15h5v5h-5zM8 12h4M16 6.5h-4v11h4',
  history: `${RING}M12 7v5l3 2`,
  configuration: 'M6 3h8l5 5v13H6zM14 3v5h5M10 13h5M10 17h5',
  cluster: 'M9 3h6v6H9zM3 15h6v6H3zM15 15h6v6h-6zM10 9l-3 6M14 9l3 6M9 18h6',
  mirror: 'M12 3v18M8 7l-5 10h5zM16 7l5 10h-5z',
  access: 'M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4M12 15v2',
  namespaces: 'M3 5h6l2 3h10v11H3z',
  user: 'M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M5 21a7 6 0 0 1 14 0',
  search: 'M4 10.5a6.5 6.5 0 1 0 13 0 6.5 6.5 0 1 0-13 0M15.5 15.5 20 20',
  menu: 'M4 6h16M4 12h16M4 18h16',
  theme: `${RING}M12 3v18M12 8l4-4M12 13l7-7M12 18l9-8`,
  language: `${RING}M3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18`,
  logOut: 'M10 4H4v16h6M10 12h11M17 8l4 4-4 4',
  good: `${RING}M8 12l3 3 5-6`,
  info: `${RING}M12 11v5M12 8h.1`,
  warning: 'M12 4 2 20h20zM12 10v4M12 17h.1',
  critical: 'M8 3h8l5 5v8l-5 5H8l-5-5V8zM12 8v5M12 16h.1',
  check: 'M5 13l4 4L19 7',
  close: 'M6 6l12 12M18 6 6 18',
  plus: 'M12 5v14M5 12h14',
  edit: 'M4 20l1-5L16 4l4 4L9 19zM13 7l4 4',
  remove: 'M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13',
  code: 'M8 7l-5 5 5 5M16 7l5 5-5 5',
  copy: 'M9 9h11v11H9zM15 5V4H4v11h1',
  download: 'M12 4v11M7 11l5 5 5-5M5 20h14',
  upload: 'M12 16V5M7 9l5-5 5 5M5 20h14',
  undo: 'M8 4 4 8l4 4M4 8h10a6 6 0 0 1 0 12H8',
  compare: 'M4 8h15M15 4l4 4-4 4M20 16H5M9 12l-4 4 4 4',
  settings: 'M4 7h16M4 17h16M9 4v6M15 14v6',
  next: 'M9 6l6 6-6 6',
};

/** @typedef {keyof typeof PATHS} IconName */

/** @param {IconName} name */
export const icon = name =>
  html`<svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d=${PATHS[name]} /></svg>`;
