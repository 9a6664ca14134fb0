import{c as o,d as r,e as m,f as p}from"./part-5E5CD3UZ.js";import"./part-IH73QBQY.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
