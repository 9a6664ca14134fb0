import{c as o,d as r,e as m,f as p}from"./part-V2OGBNEB.js";import"./part-PWGTP2WI.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
