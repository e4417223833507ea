// The strip of recent changes.
/** @import {Activity} from '../types.js' */
import {minuteOf} from '../text.js';

const HEIGHT = 140;
/** These have enough contrast in both themes. */
const CAME = '#1fa56a';
const GONE = '#e0524d';

/** The minified build is a classic script. @type {Promise<typeof import('uplot')>} */
const library = new Promise((resolve, reject) => {
  const script = document.createElement('script');
  script.src = 'console/lib/uplot/dist/uPlot.iife.min.js';
  script.onload = () => resolve(Reflect.get(window, 'uPlot'));
  script.onerror = reject;
  document.head.append(script);
});

class ActivityChart extends HTMLElement {
  /** @type {import('uplot') | undefined} */
  #plot;
  /** @type {[number[], ...(number | null)[][]]} */
  #data = [[], [], []];
  #resizing = new ResizeObserver(() => this.#plot?.setSize({width: this.clientWidth, height: HEIGHT}));

  /** @param {Activity} activity */
  set activity({fromMillis, stepMillis, came, gone}) {
    this.#data = [
      came.map((_, i) => fromMillis + i * stepMillis),
      came.map(value => value || null),
      gone.map(value => -value || null),
    ];
    this.#plot?.setData(this.#data);
  }

  async connectedCallback() {
    const Plot = await library;
    if (!this.isConnected) return;
    const axis = {stroke: () => getComputedStyle(this).color, grid: {stroke: '#8882', width: 1}, ticks: {show: false}};
    const bars = {paths: Plot.paths.bars?.({size: [0.7], align: 1}), points: {show: false}, width: 0};
    this.#plot = new Plot(
      {
        width: this.clientWidth,
        height: HEIGHT,
        ms: 1,
        legend: {show: false},
        cursor: {show: false},
        scales: {
          x: {range: (_, min, max) => [min, max + (max - min) / 50]},
          y: {range: (_, min, max) => [Math.min(min, -2), Math.max(max, 2)]},
        },
        series: [{}, {...bars, fill: CAME}, {...bars, fill: GONE}],
        axes: [
          {...axis, size: 28, space: 80, values: (_, ticks) => ticks.map(minuteOf)},
          {...axis, values: (_, ticks) => ticks.map(tick => (Number.isInteger(tick) ? Math.abs(tick) : ''))},
        ],
      },
      this.#data,
      this,
    );
    this.#resizing.observe(this);
  }

  disconnectedCallback() {
    this.#resizing.disconnect();
    this.#plot?.destroy();
  }
}

customElements.define('activity-chart', ActivityChart);
