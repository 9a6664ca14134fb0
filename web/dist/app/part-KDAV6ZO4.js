import{c as o,d as r,e as m,f as p}from"./part-KSRMQCFP.js";import"./part-VQXOMQQE.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
