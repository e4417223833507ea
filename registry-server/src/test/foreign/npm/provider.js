// An OpenID provider at which "ann" of the group "ops" is always signed in. Arguments: the issuer, and the callback.
const http = require('http');

const [issuer, callback] = process.argv.slice(2);

import('oidc-provider').then(({default: Provider}) => {
  const provider = new Provider(issuer, {
    clients: [{client_id: 'registry', client_secret: 'hush-of-the-client', redirect_uris: [callback]}],
    claims: {profile: ['preferred_username', 'groups'], email: ['email']},
    // Its own forms load fonts from another site.
    features: {devInteractions: {enabled: false}},
    findAccount: (context, sub) => ({accountId: sub, claims: () => ({sub, preferred_username: 'ann', groups: ['ops']})}),
  });
  const serve = provider.callback();

  async function signIn(request, response) {
    const {params} = await provider.interactionDetails(request, response);
    const grant = new provider.Grant({accountId: '1', clientId: params.client_id});
    grant.addOIDCScope(params.scope);
    const result = {login: {accountId: '1'}, consent: {grantId: await grant.save()}};
    await provider.interactionFinished(request, response, result);
  }

  const {hostname, port} = new URL(issuer);
  http
    .createServer((request, response) => (request.url.startsWith('/interaction/') ? signIn : serve)(request, response))
    .listen(port, hostname, () => console.log('listening'));
});
