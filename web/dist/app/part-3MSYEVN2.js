var i=(s,n)=>`${s}#device=${n}`,e=s=>/#device=(.*)$/s.exec(s)?.[1],r=s=>(e(s)??s).replace(/\s/g,"");export{i as a,e as b,r as c};
