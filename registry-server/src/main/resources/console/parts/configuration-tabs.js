// The tabs that the screens about a namespace's configuration share.
import {link, route} from '../route.js';
import {t} from '../text.js';
import {tabs} from '../ui.js';

const SCREENS = /** @type {const} */ (['configuration', 'deleted', 'rewind', 'compare']);

export function configurationTabs() {
  return tabs(
    SCREENS.map(screen => [t(`configurationTab.${screen}`), link(screen)]),
    link(route().screen),
  );
}
