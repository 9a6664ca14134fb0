import{F as m,I as c,J as f,K as h,L as C,ma as b}from"./part-F6TKOEMA.js";var y=h(btoa(`
folkmoot/v1/call_channel.proto\vfolkmoot.v1"
\vToForwarder*
\x07signals (\v2.folkmoot.v1.OwnSignalsH\0/
\bpictures (\v2\x1B.folkmoot.v1.WantedPicturesH\0)
action (\v2.folkmoot.v1.CallActionH\0B
what"N

OwnSignals

microphone (\b
camera (\b
screen (\b\f
hand (\b">
WantedPictures,
\bpictures (\v2.folkmoot.v1.WantedPicture"=
\rWantedPicture\f
seat (
screen (\b
height (\r"E

CallAction)
kind (2\x1B.folkmoot.v1.CallActionKind\f
seat ("
\rFromForwarder%
view (\v2.folkmoot.v1.CallViewH\0)
places (\v2.folkmoot.v1.CallPlacesH\0#
end (2.folkmoot.v1.SeatEndH\0B
what"u
\bCallView'
people (\v2.folkmoot.v1.CallPerson\r
seats (\r
\bmay_send (\b
\bis_admin (\b\r
muted (\r"_

CallPlaces&
places (\v2.folkmoot.v1.CallPlace
\bspeaking (
lacks_bandwidth (\b"6
	CallPlace\v
mid (	\f
seat (
screen (\b* 
CallActionKind 
CALL_ACTION_KIND_UNSPECIFIED\0
CALL_ACTION_KIND_LEAVE
CALL_ACTION_KIND_MUTE\x1B
CALL_ACTION_KIND_REMOVE
CALL_ACTION_KIND_END*f
\x07SeatEnd
SEAT_END_UNSPECIFIED\0
SEAT_END_CALL_ENDED
SEAT_END_REMOVED
SEAT_END_MOVEDbproto3`),[b]),d=c(y,0);var w=c(y,5);var P=/^a=rtpmap:(\d+) (?:opus|VP8)\//i,S=/^a=fmtp:(\d+) apt=(\d+)/,_=/^a=(?:rtpmap|fmtp|rtcp-fb):(\d+) /;function k(i){let[t="",...a]=i;if(!/^m=(audio|video) /.test(t))return[...i];let o=new Set(a.flatMap(e=>P.exec(e)?.[1]??[]));for(let e of a){let[,u,s=""]=S.exec(e)??[];u!==void 0&&o.has(s)&&o.add(u)}let n=e=>{let u=_.exec(e)?.[1];return u===void 0||o.has(u)};return[t.split(" ").filter((e,u)=>u<3||o.has(e)).join(" "),...a.filter(n)]}function g(i){return`${i.split(/^(?=m=)/m).map(o=>o.split(/\r?\n/).filter(n=>n!=="")).flatMap(k).filter(o=>!/^a=(candidate:|end-of-candidates)/.test(o)).join(`\r
`)}\r
`}var p=4,v=16,M=3e3,D=[["microphone","audio"],["camera","video",[{rid:"l",scaleResolutionDownBy:4,maxBitrate:15e4},{rid:"m",scaleResolutionDownBy:2,maxBitrate:5e5},{rid:"h",scaleResolutionDownBy:1,maxBitrate:13e5}]],["screen","video",[{maxBitrate:15e5}]],["screenSound","audio"]],T=class{closed;#n;#t;#s=new Map;#o=[];#i=()=>{};#e=!1;#a;#u;constructor(t,a){let o=t.RTCPeerConnection??globalThis.RTCPeerConnection;if(o===void 0)throw new TypeError("calls need WebRTC: pass the option `RTCPeerConnection`");this.closed=new Promise(e=>{this.#i=e});let n=new o({bundlePolicy:"max-bundle"});this.#n=n;for(let[e,u,s]of D){let{sender:l}=n.addTransceiver(u,{direction:"sendonly",...s&&{sendEncodings:s}});this.#s.set(e,l)}let r=Math.min(t.pictures??v,v);for(let e=0;e<p+r;e++)this.#o.push(n.addTransceiver(e<p?"audio":"video",{direction:"recvonly"}));this.#t=n.createDataChannel("call",{negotiated:!0,id:0}),this.#t.binaryType="arraybuffer",this.#t.addEventListener("open",()=>{clearTimeout(this.#a),this.#e||a.opened()}),this.#t.addEventListener("message",({data:e})=>{this.#e||a.heard(f(w,new Uint8Array(e)).what)}),this.#t.addEventListener("close",()=>this.close()),n.addEventListener("connectionstatechange",()=>{clearTimeout(this.#u),(n.connectionState==="failed"||n.connectionState==="closed")&&this.close(),n.connectionState==="disconnected"&&(this.#u=setTimeout(()=>this.close(),M))})}get sounds(){return this.#o.slice(0,p).map(({receiver:t})=>t.track)}track(t){return this.#o.find(a=>a.mid===t)?.receiver.track}async connect(t,a,o){let n=this.#n,r=await this.#r(n.createOffer());if(r===void 0||this.#e)return;let{answer:e,relayUrl:u,relayUser:s,relayPassword:l}=await t(g(r.sdp??""));if(this.#e)return;this.#a=setTimeout(()=>this.close(),a);let E=u!==""&&o!=="udp";n.setConfiguration({bundlePolicy:"max-bundle",iceServers:E?[{urls:u,username:s,credential:l}]:[],iceTransportPolicy:o==="relay"?"relay":"all"}),await this.#r(n.setLocalDescription(r)),this.#e||await this.#r(n.setRemoteDescription({type:"answer",sdp:e}))}#r(t){return Promise.race([t,this.closed.then(()=>{})])}send(t){if(!this.#e)for(let[a,o]of this.#s)o.replaceTrack(t[a]??null).catch(()=>this.close())}say(t){return this.#e||this.#t.readyState!=="open"?!1:(this.#t.send(C(d,m(d,{what:t}))),!0)}close(){this.#e||(this.#e=!0,clearTimeout(this.#a),clearTimeout(this.#u),this.#n.close(),this.#i())}};export{T as a};
