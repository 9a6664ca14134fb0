import{Cb as m,Qa as w,ha as C,ka as f,la as b,ma as y,na as g}from"./part-6YIWYBP7.js";var v=y(btoa(`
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
SEAT_END_UNSPECIFIED\0bproto3`),[w]),h=f(v,0);var P=f(v,5);var M=/^a=(sendonly|recvonly|sendrecv|inactive)/i,S=u=>u.split(/\r?\n(?=m=)/).map(e=>e.split(/\r?\n/));function T(u,e){let[r,o]=[S(u),S(e)];if(o.length!==r.length||/\r(?!\n)|\0/.test(e))throw m("its answer does not suit the offer of the call");return o.flatMap((n,a)=>{if(!(r[a]?.[0]?.startsWith("m=audio ")&&r[a].includes("a=recvonly")))return n;if(n.filter(t=>M.test(t)).join()!=="a=sendonly")throw m("its answer does not use each place for a voice");return n.filter(t=>!/^a=ssrc/i.test(t))}).join(`\r
`)}var F=/^a=rtpmap:(\d+) (?:opus|VP8)\//i,_=/^a=fmtp:(\d+) apt=(\d+)/,D=/^a=(?:rtpmap|fmtp|rtcp-fb):(\d+) /;function R(u){let[e="",...r]=u;if(!/^m=(audio|video) /.test(e))return[...u];let o=new Set(r.flatMap(a=>F.exec(a)?.[1]??[]));for(let a of r){let[,s,t=""]=_.exec(a)??[];s!==void 0&&o.has(t)&&o.add(s)}let i=a=>{let s=D.exec(a)?.[1];return s===void 0||o.has(s)};return[e.split(" ").filter((a,s)=>s<3||o.has(a)).join(" "),...r.filter(i)]}function k(u){return`${u.split(/^(?=m=)/m).map(o=>o.split(/\r?\n/).filter(i=>i!=="")).flatMap(R).filter(o=>!/^a=(candidate:|end-of-candidates)/.test(o)).join(`\r
`)}\r
`}var p=4,E=16,O=3e3,A=[["microphone","audio"],["camera","video",[{rid:"l",scaleResolutionDownBy:4,maxBitrate:15e4},{rid:"m",scaleResolutionDownBy:2,maxBitrate:5e5},{rid:"h",scaleResolutionDownBy:1,maxBitrate:13e5}]],["screen","video",[{maxBitrate:15e5}]],["screenSound","audio"]],x=class{closed;#o;#t;#i=new Map;#n=[];#u;#l=()=>{};#e=!1;#r;#a;constructor(e,r,o){let i=e.RTCPeerConnection??globalThis.RTCPeerConnection;if(i===void 0)throw new TypeError("calls need WebRTC: pass the option `RTCPeerConnection`");this.closed=new Promise(t=>{this.#l=t});let n=new i({bundlePolicy:"max-bundle"});this.#o=n,this.#u=o!==void 0;let a=(t,l)=>{try{o?.attach(t,l)}catch(c){throw n.close(),c}};for(let[t,l,c]of A){let{sender:d}=n.addTransceiver(l,{direction:"sendonly",...c&&{sendEncodings:c}});a(d,t),this.#i.set(t,d)}let s=Math.min(e.pictures??E,E);for(let t=0;t<p+s;t++){let l=n.addTransceiver(t<p?"audio":"video",{direction:"recvonly"});a(l.receiver,t<p?"voice":"picture"),this.#n.push(l)}this.#t=n.createDataChannel("call",{negotiated:!0,id:0}),this.#t.binaryType="arraybuffer",this.#t.addEventListener("open",()=>{clearTimeout(this.#r),this.#e||r.opened()}),this.#t.addEventListener("message",({data:t})=>{this.#e||r.heard(b(P,new Uint8Array(t)).what)}),this.#t.addEventListener("close",()=>this.close()),n.addEventListener("connectionstatechange",()=>{clearTimeout(this.#a),(n.connectionState==="failed"||n.connectionState==="closed")&&this.close(),n.connectionState==="disconnected"&&(this.#a=setTimeout(()=>this.close(),O))})}get sounds(){return this.#n.slice(0,p).map(({receiver:e})=>e.track)}track(e){return this.#n.find(r=>r.mid===e)?.receiver.track}async connect(e,r,o){let i=this.#o,n=await this.#s(i.createOffer());if(n===void 0||this.#e)return;let{answer:a,relayUrl:s,relayUser:t,relayPassword:l}=await e(k(n.sdp??""));if(this.#e)return;let c=this.#u?T(n.sdp??"",a):a;this.#r=setTimeout(()=>this.close(),r);let d=s!==""&&o!=="udp";i.setConfiguration({bundlePolicy:"max-bundle",iceServers:d?[{urls:s,username:t,credential:l}]:[],iceTransportPolicy:o==="relay"?"relay":"all"}),await this.#s(i.setLocalDescription(n)),this.#e||await this.#s(i.setRemoteDescription({type:"answer",sdp:c}))}#s(e){return Promise.race([e,this.closed.then(()=>{})])}send(e){if(!this.#e)for(let[r,o]of this.#i)o.replaceTrack(e[r]??null).catch(()=>this.close())}say(e){return this.#e||this.#t.readyState!=="open"?!1:(this.#t.send(g(h,C(h,{what:e}))),!0)}close(){this.#e||(this.#e=!0,clearTimeout(this.#r),clearTimeout(this.#a),this.#o.close(),this.#l())}};export{x as a};
