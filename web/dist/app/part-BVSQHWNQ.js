import{Hb as f,Ta as P,ia as g,la as m,ma as y,na as w,oa as v}from"./part-FOYU76BA.js";var S=w(btoa(`
folkmoot/v1/call_channel.proto\vfolkmoot.v1"
\vToForwarder(
\x07signals(\v2.folkmoot.v1.OwnSignalsH\0-
\bpictures(\v2\x1B.folkmoot.v1.WantedPicturesH\0'
action(\v2.folkmoot.v1.CallActionH\0B
what"F

OwnSignals

microphone(\b\f
camera(\b\f
screen(\b

hand(\b">
WantedPictures,
\bpictures (\v2.folkmoot.v1.WantedPicture"7
\rWantedPicture

seat(\f
screen(\b\f
height(\r"A

CallAction'
kind(2\x1B.folkmoot.v1.CallActionKind

seat("
\rFromForwarder#
view(\v2.folkmoot.v1.CallViewH\0'
places(\v2.folkmoot.v1.CallPlacesH\0!
end(2.folkmoot.v1.SeatEndH\0B
what"m
\bCallView'
people (\v2.folkmoot.v1.CallPerson\v
seats(\r
\bmay_send(\b
\bis_admin(\b\v
muted(\r"]

CallPlaces&
places (\v2.folkmoot.v1.CallPlace
\bspeaking (
lacks_bandwidth(\b"0
	CallPlace	
mid(	

seat(\f
screen(\b*2
CallActionKind 
CALL_ACTION_KIND_UNSPECIFIED\0*#
\x07SeatEnd
SEAT_END_UNSPECIFIED\0bproto3`),[P]),h=m(S,0);var T=m(S,5);var R=/^a=(sendonly|recvonly|sendrecv|inactive)/i,E=u=>u.split(/\r?\n(?=m=)/).map(e=>e.split(/\r?\n/));function k(u,e){let[n,t]=[E(u),E(e)];if(t.length!==n.length||/\r(?!\n)|\0/.test(e))throw f("its answer does not suit the offer of the call");return t.flatMap((o,a)=>{if(!(n[a]?.[0]?.startsWith("m=audio ")&&n[a].includes("a=recvonly")))return o;if(o.filter(l=>R.test(l)).join()!=="a=sendonly")throw f("its answer does not use each place for a voice");return o.filter(l=>!/^a=ssrc/i.test(l))}).join(`\r
`)}var F=/^a=rtpmap:(\d+) (?:opus|VP8)\//i,D=/^a=fmtp:(\d+) apt=(\d+)/,O=/^a=(?:rtpmap|fmtp|rtcp-fb):(\d+) /;function A(u){let[e="",...n]=u;if(!/^m=(audio|video) /.test(e))return[...u];let t=new Set(n.flatMap(a=>F.exec(a)?.[1]??[]));for(let a of n){let[,s,l=""]=D.exec(a)??[];s!==void 0&&t.has(l)&&t.add(s)}let i=a=>{let s=O.exec(a)?.[1];return s===void 0||t.has(s)};return[e.split(" ").filter((a,s)=>s<3||t.has(a)).join(" "),...n.filter(i)]}function x(u){return`${u.split(/^(?=m=)/m).map(t=>t.split(/\r?\n/).filter(i=>i!=="")).flatMap(A).filter(t=>!/^a=(candidate:|end-of-candidates)/.test(t)).join(`\r
`)}\r
`}var p=4,M=16,B=3e3,I=[["microphone","audio"],["camera","video",[{rid:"l",scaleResolutionDownBy:4,maxBitrate:15e4},{rid:"m",scaleResolutionDownBy:2,maxBitrate:5e5},{rid:"h",scaleResolutionDownBy:1,maxBitrate:13e5}]],["screen","video",[{maxBitrate:15e5}]],["screenSound","audio"]],V=[{scaleResolutionDownBy:2,maxBitrate:5e5}],W=/\b(?:Version\/|(?:iPhone|CPU) OS )(?:1[56][._]|17[._][01](?!\d))/,_=class{closed;#o;#t;#u=new Map;#n=[];#a;#l=()=>{};#e=!1;#r;#s;constructor(e,n,t){let i=e.RTCPeerConnection??globalThis.RTCPeerConnection;if(i===void 0)throw new TypeError("calls need WebRTC: pass the option `RTCPeerConnection`");this.closed=new Promise(r=>{this.#l=r});let o=new i({bundlePolicy:"max-bundle"});this.#o=o,this.#a=t!==void 0;let a=(r,c)=>{try{t?.attach(r,c)}catch(d){throw o.close(),d}},s=this.#a&&W.test(globalThis.navigator?.userAgent??"");for(let[r,c,d]of I){let C=r==="camera"&&s?V:d,{sender:b}=o.addTransceiver(c,{direction:"sendonly",...C&&{sendEncodings:C}});a(b,r),this.#u.set(r,b)}let l=Math.min(e.pictures??M,M);for(let r=0;r<p+l;r++){let c=o.addTransceiver(r<p?"audio":"video",{direction:"recvonly"});a(c.receiver,r<p?"voice":"picture"),this.#n.push(c)}this.#t=o.createDataChannel("call",{negotiated:!0,id:0}),this.#t.binaryType="arraybuffer",this.#t.addEventListener("open",()=>{clearTimeout(this.#r),this.#e||n.opened()}),this.#t.addEventListener("message",({data:r})=>{this.#e||n.heard(y(T,new Uint8Array(r)).what)}),this.#t.addEventListener("close",()=>this.close()),o.addEventListener("connectionstatechange",()=>{clearTimeout(this.#s),(o.connectionState==="failed"||o.connectionState==="closed")&&this.close(),o.connectionState==="disconnected"&&(this.#s=setTimeout(()=>this.close(),B))})}get sounds(){return this.#n.slice(0,p).map(({receiver:e})=>e.track)}track(e){return this.#n.find(n=>n.mid===e)?.receiver.track}async connect(e,n,t){let i=this.#o,o=await this.#i(i.createOffer());if(o===void 0||this.#e)return;let{answer:a,relayUrl:s,relayUser:l,relayPassword:r}=await e(x(o.sdp??""));if(this.#e)return;let c=this.#a?k(o.sdp??"",a):a;this.#r=setTimeout(()=>this.close(),n);let d=s!==""&&t!=="udp";i.setConfiguration({bundlePolicy:"max-bundle",iceServers:d?[{urls:s,username:l,credential:r}]:[],iceTransportPolicy:t==="relay"?"relay":"all"}),await this.#i(i.setLocalDescription(o)),this.#e||await this.#i(i.setRemoteDescription({type:"answer",sdp:c}))}#i(e){return Promise.race([e,this.closed.then(()=>{})])}send(e){if(!this.#e)for(let[n,t]of this.#u)t.replaceTrack(e[n]??null).catch(()=>this.close())}say(e){return this.#e||this.#t.readyState!=="open"?!1:(this.#t.send(v(h,g(h,{what:e}))),!0)}close(){this.#e||(this.#e=!0,clearTimeout(this.#r),clearTimeout(this.#s),this.#o.close(),this.#l())}};export{_ as a};
